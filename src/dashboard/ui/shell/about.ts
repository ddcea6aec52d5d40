import { signal } from "@preact/signals";
import type { About } from "../../server/feed/index.ts";
import { shellQuote } from "../parts/text.ts";

/** Holds the cluster's name, version, data directory and settings. It stays undefined if the user may not read them. */
export const clusterInfo = signal<About | undefined>(undefined);

/** Returns a `trimast` command that acts on this cluster, in whichever directory it is pasted. */
export function commandFor(verb: string, ...args: readonly string[]): string {
  const dataDir = clusterInfo.value?.dataDir;
  return ["trimast", ...verb.split(" "), ...(dataDir === undefined ? [] : ["--data-dir", dataDir]), ...args].map(shellQuote).join(" ");
}
