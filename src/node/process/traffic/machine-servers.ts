import { readFileSync } from "node:fs";
import type { Clock } from "../../../lib/host/index.ts";
import type { ServerAddress } from "../../../networking/dns/index.ts";

const FILE = "/etc/resolv.conf";
/** A laptop changes networks, and its file with them. */
const READ_AGAIN_MS = 5_000;

/** This machine's name servers, as they are now. */
export function machineServers(clock: Clock): () => readonly ServerAddress[] {
  let [servers, readMs]: [readonly ServerAddress[], number] = [[], Number.NEGATIVE_INFINITY];
  return () => {
    if (clock.monotonicMs() - readMs < READ_AGAIN_MS) return servers;
    readMs = clock.monotonicMs();
    servers = serversIn(readText());
    return servers;
  };
}
const serversIn = (text: string): readonly ServerAddress[] =>
  [...text.matchAll(/^nameserver\s+([\da-fA-F.:]+)/gm)].map(([, address = ""]) => (address.includes(":") ? `[${address}]:53` : address));
function readText(): string {
  try {
    return readFileSync(FILE, "utf8");
  } catch {
    return "";
  }
}
