import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { ClusterFile } from "../../src/cluster/directory/index.ts";

/** Reads the description of the cluster that `trimast run` has started for this process. */
export const readCluster = (): ClusterFile =>
  JSON.parse(readFileSync(join(process.env["TRIMAST_DATA_DIR"] as string, "cluster.json"), "utf8")) as ClusterFile;
