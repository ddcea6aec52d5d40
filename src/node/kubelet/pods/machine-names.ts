import { readFileSync, statSync } from "node:fs";
import type { DnsConfig } from "../../cri/api/index.ts";
import { parseResolvConf } from "../config/index.ts";

const FILE = "/etc/resolv.conf";
let read: { readonly mark: string; readonly names: DnsConfig } | undefined;

/** The machine's name servers and search path. The file is read again when it has changed; without one there are none. */
export function machineNames(): DnsConfig {
  const found = statSync(FILE, { throwIfNoEntry: false });
  const mark = found === undefined ? "" : `${found.ino} ${found.mtimeMs} ${found.size}`;
  if (read?.mark !== mark) read = { mark, names: parseResolvConf(found === undefined ? "" : readFileSync(FILE, "utf8")) };
  return read.names;
}
