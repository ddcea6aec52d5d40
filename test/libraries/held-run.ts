// A driver imports this. Its parent is `run`, which `runDriver` has suspended so that no fault is wasted on the clients' startup.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { ClusterFile } from "../../src/cluster/directory/index.js";

export const resumeFaults = (): boolean => process.kill(process.ppid, "SIGCONT");
process.on("exit", resumeFaults);
for (const name of ["SIGINT", "SIGTERM"]) process.on(name, () => process.exit(1));

export const readCluster = (): ClusterFile =>
  JSON.parse(readFileSync(join(process.env["TRIMAST_DATA_DIR"] as string, "cluster.json"), "utf8")) as ClusterFile;
