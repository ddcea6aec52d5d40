import { MasterFailed } from "../../cluster/directory/index.js";
import { MasterEnded, MasterStuck } from "../../cluster/members/index.js";
import { OperationError } from "../base/index.js";
import { exitedAfterStartError } from "../observe/index.js";

/** Converts an error about a master (a control-plane process) into an OperationError. Other errors are returned unchanged. */
function toOperationError(dataDir: string, error: unknown): unknown {
  // `failure.refusal` is set if a safety check rejected the startup. Such an error has its own message, so it is not converted.
  if (error instanceof MasterFailed && error.failure.refusal === undefined)
    return new OperationError(error.failure.code === "locked" ? "locked" : "startFailed", error.message, {
      fix: `see ${dataDir}/logs/${error.master}.log`,
    });
  // `MasterEnded` means that the process was started, but has already exited.
  if (error instanceof MasterEnded) return exitedAfterStartError(dataDir, [error.master]);
  if (!(error instanceof MasterStuck)) return error;
  // The master has timed out, either while exiting (`during` is "end") or while starting.
  return error.during === "end"
    ? new OperationError("noResponse", error.message)
    : new OperationError("notReady", error.message, { fix: `see ${dataDir}/logs` });
}

/**
 * Awaits the start or stop of a master process, and converts its failure into an OperationError, which the CLI prints
 * with an error code and advice.
 */
export const wrapMasterError = (dataDir: string, work: Promise<void>): Promise<void> =>
  work.catch((error: unknown) => {
    throw toOperationError(dataDir, error);
  });
