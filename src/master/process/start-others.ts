import type { StartOthersAnswer, StartOthersRequest } from "../../cluster/control/index.js";
import { MasterFailed, readClusterFile } from "../../cluster/directory/index.js";

export interface Lender {
  /** The cluster's own directory. */
  readonly clusterDir: string | undefined;
  /** The socket of the address that all masters share, if this one has it. */
  readonly frontFd: number | undefined;
}

/**
 * Starts other masters of this machine as children of this one: only children inherit the socket that all share. One that gets none waits until the
 * last master that has it ends, and until then that one answers all requests alone.
 */
export async function startOthers(
  { names, spec, program }: StartOthersRequest,
  { clusterDir, frontFd }: Lender,
): Promise<StartOthersAnswer> {
  const file = clusterDir === undefined ? undefined : readClusterFile(clusterDir);
  if (clusterDir === undefined || file === undefined || frontFd === undefined) throw new Error("this master has no socket to share");
  const { startHere } = await import("../../cluster/members/index.js");
  try {
    await startHere(clusterDir, { file, spec, lent: { frontFd, program } }, names);
    return {};
  } catch (error) {
    if (error instanceof MasterFailed) return { failed: { master: error.master, failure: error.failure } };
    throw error;
  }
}
