import { existsSync } from "node:fs";
import type { ClusterKind } from "../settings/index.ts";
import { readClusterFile } from "./cluster-file.ts";
import type { ClusterFile } from "./formats.ts";
import { isMachineDirectory, MACHINE_DIRECTORY, readMachineFile } from "./machine-file.ts";
import { isNetworkedCluster } from "./machines.ts";
import { hasTrimastWal } from "./member-layout.ts";
import { argumentsPath, DEFAULT_DATA_DIR, masterDirectory } from "./paths.ts";

// The kind of a cluster is the command that started it: `trimast up`, `trimast master`, `trimast init` and so on. Error
// messages use it to suggest a command that fits the user's setup. This module detects the kind, and chooses the default data directory.

/**
 * Returns the kind of cluster in a data directory, or `fallback` if it contains no cluster. This is called while
 * reporting other errors, so it never throws.
 */
export function detectClusterKind(dataDir: string | undefined, fallback: ClusterKind = "up"): ClusterKind {
  if (dataDir === undefined) return fallback;
  try {
    // A machine directory was set up by `trimast init` or `trimast join`. Its master has the kind "init" in both cases.
    if (isMachineDirectory(dataDir)) return readMachineFile(dataDir)?.role === "worker" ? "worker" : "init";
    const file = readClusterFile(dataDir);
    if (file !== undefined) return file.startedBy ?? inferKind(dataDir, file);
    return hasTrimastWal(dataDir) ? "etcd" : fallback;
  } catch {
    return "unknown";
  }
}

/**
 * Infers the kind if cluster.json has no `startedBy`, which is the case after a restore and before version 0.5.0.
 * Masters (control-plane processes) have argument files only if `trimast up` or `trimast start` launched them.
 */
function inferKind(dataDir: string, { spec, masters: startedMasters }: ClusterFile): ClusterKind {
  if (spec.masters.some(({ name }) => existsSync(argumentsPath(dataDir, name)))) return "up";
  // Without argument files, a master that has run must have been started by `trimast master`. That command is also needed if some masters
  // are on other machines. What remains is a restored local cluster that has not run yet, which `trimast up` can start.
  const areAllMastersLocal = spec.masters.every(({ name }) => existsSync(masterDirectory(dataDir, name)));
  const runsMastersSeparately = startedMasters.length > 0 || !areAllMastersLocal || isNetworkedCluster(spec);
  return runsMastersSeparately ? "master" : "up";
}

/** Returns the default for --data-dir: the one in the working directory, or that of `trimast init` and `join` if only that exists. */
export const defaultDataDir = (): string =>
  !existsSync(DEFAULT_DATA_DIR) && isMachineDirectory(MACHINE_DIRECTORY) ? MACHINE_DIRECTORY : DEFAULT_DATA_DIR;
