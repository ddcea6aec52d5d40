import { MasterFailed } from "../../cluster/directory/index.ts";
import { ElectionDeadlocked, MasterEnded, MasterLacksRoom, MasterStuck, SupervisorSilent } from "../../cluster/members/index.ts";
import { OperationError } from "../base/index.ts";
import { exitedAfterStartError } from "../observe/index.ts";

/** Converts an error about a master (a control-plane process) into an OperationError. Other errors are returned unchanged. */
function toOperationError(dataDir: string, error: unknown): unknown {
  if (error instanceof MasterFailed) {
    // If a safety check has refused the startup, the error already carries its own message and advice.
    if (error.failure.refusal !== undefined) return error;
    const reason = error.failure.code === "locked" ? "locked" : "startFailed";
    return new OperationError(reason, error.message, { fix: `see ${dataDir}/logs/${error.master}.log` });
  }
  if (error instanceof SupervisorSilent)
    return new OperationError("noResponse", error.message, { fix: "if it is suspended, resume it; otherwise repeat the command" });
  if (error instanceof MasterEnded) return exitedAfterStartError(dataDir, [error.master]);
  if (error instanceof MasterLacksRoom)
    return new OperationError("diskFull", error.message, { fix: "free that space, then repeat the command" });
  if (error instanceof ElectionDeadlocked) return new OperationError("notReady", error.message, { fix: "trimast status" });
  if (error instanceof MasterStuck) {
    const isStuckExiting = error.during === "end";
    if (isStuckExiting) return new OperationError("noResponse", error.message);
    return new OperationError("notReady", error.message, { fix: `see ${dataDir}/logs` });
  }
  return error;
}

/**
 * Awaits the start or stop of a master process, and converts its failure into an OperationError, which the CLI prints
 * with an error code and advice.
 */
export const wrapMasterError = (dataDir: string, work: Promise<void>): Promise<void> =>
  work.catch((error: unknown) => {
    throw toOperationError(dataDir, error);
  });
