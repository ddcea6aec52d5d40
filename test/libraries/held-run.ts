// A driver imports this. Its parent is `run`, which `runDriver` has suspended so that no fault is wasted on the clients' startup.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { ClusterFile } from "../../src/cluster/directory/index.ts";
import { RESULT_MARKER } from "./record.ts";

export const resumeFaults = (): boolean => process.kill(process.ppid, "SIGCONT");
process.on("exit", resumeFaults);
for (const name of ["SIGINT", "SIGTERM"]) process.on(name, () => process.exit(1));

export const readCluster = (): ClusterFile =>
  JSON.parse(readFileSync(join(process.env["TRIMAST_DATA_DIR"] as string, "cluster.json"), "utf8")) as ClusterFile;

/** Ends the driver. Its output may be a pipe that it shares with the run, which takes a long line only in pieces. */
export function printResult(result: unknown): void {
  process.stdout.write(`\n${RESULT_MARKER}${JSON.stringify(result)}\n`, () => process.exit());
}
