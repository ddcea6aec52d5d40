import { ProgramError } from "../../lib/host/programs/index.ts";
import { runInUserNamespace } from "./volume-archive.ts";

// These are the file operations on volumes that a restore has unpacked from a backup. A rootless node's volumes belong
// to several subordinate UIDs, so the commands run as root in a user namespace that maps all of them. Paths are
// absolute.

/** Flushes the unpacked files, which tar does not do. One sync for each file system is cheaper than one for each file. */
export const syncVolumeFolders = (folders: readonly string[]): Promise<void> =>
  runAsNamespaceRoot("sync", process.platform === "linux" ? ["-f", ...folders] : []);

export const moveVolumes = (paths: readonly string[], folder: string): Promise<void> =>
  runAsNamespaceRoot("mv", ["-n", "--", ...paths, folder]);

export const removeVolumes = (paths: readonly string[]): Promise<void> => runAsNamespaceRoot("rm", ["-rf", "--", ...paths]);

async function runAsNamespaceRoot(program: string, args: readonly string[]): Promise<void> {
  const result = await runInUserNamespace(program, args);
  if (result.exitCode !== 0) throw new ProgramError(`${program}: ${result.stderr.trim()}`, result);
}
