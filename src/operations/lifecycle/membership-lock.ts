import { CommandLockTimeout, lockCommands, type ReportWarning } from "../../cluster/directory/index.ts";
import { OperationError } from "../base/index.ts";

/** This only lets a command that is just ending release the lock. */
const LOCK_WAIT_MS = 1_000;

/**
 * Runs a command that changes the members of a local cluster, and refuses if another one is running: they would undo each other's steps.
 * The command lock cannot prevent that, because it is released between steps.
 */
export async function withMembershipLock<T>(dataDir: string, report: ReportWarning, work: () => Promise<T>): Promise<T> {
  const unlock = await lockCommands(dataDir, { scope: "membership", waitMs: LOCK_WAIT_MS }).catch((error: unknown) => {
    if (!(error instanceof CommandLockTimeout)) throw error;
    throw new OperationError("locked", `another resize, rejoin or restore is running in ${dataDir}`, {
      fix: "repeat the command when that one has ended",
    });
  });
  try {
    // A restart plans with the masters that it finds at its beginning, and could stop one that a removal has made indispensable.
    const unlockRestarts = await lockCommands(dataDir, { scope: "restarts", report });
    return await work().finally(unlockRestarts);
  } finally {
    unlock();
  }
}
