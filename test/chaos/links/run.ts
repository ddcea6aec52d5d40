import { runLatency } from "./latency.ts";
import type { LinksOptions } from "./options.ts";
import { runOutage } from "./outage.ts";
import { runTwins } from "./twins.ts";

const PARTS = { twins: runTwins, latency: runLatency, outage: runOutage };

/** Plays the named part, or all of them. Returns what is wrong. */
export async function runLinks(part: string | undefined, options: LinksOptions): Promise<readonly string[]> {
  const parts = Object.entries(PARTS).filter(([name]) => name === (part ?? name));
  if (parts.length === 0) throw new Error(`no part ${part}; there are: ${Object.keys(PARTS).join(", ")}`);
  if (options.only !== undefined && part === undefined) throw new Error("--only selects cases of one part, so name that part too");
  if (options.peers !== undefined && part === "twins") throw new Error("twins takes no --peers, because etcd injects no faults");
  // The first stack trace makes Node.js parse this program's source map, which would stall the clients during a fault.
  void new Error("load the source map").stack;
  const wrong: string[] = [];
  for (const [, run] of parts) wrong.push(...(await run(options)));
  return wrong;
}
