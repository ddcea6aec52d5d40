import { MasterFailed } from "../../cluster/directory/index.js";
import { MasterEnded, MasterStuck } from "../../cluster/members/index.js";
import { OperationError } from "../base/index.js";
import { exitedAfterStartError } from "../observe/index.js";

/** A `failure.refusal` is a failed startup safety check, which already has its own message and is passed through. */
function toOperationError(dataDir: string, error: unknown): unknown {
  if (error instanceof MasterFailed && error.failure.refusal === undefined)
    return new OperationError(error.failure.code === "locked" ? "locked" : "startFailed", error.message, {
      fix: `see ${dataDir}/logs/${error.master}.log`,
    });
  if (error instanceof MasterEnded) return exitedAfterStartError(dataDir, [error.master]);
  if (!(error instanceof MasterStuck)) return error;
  // The master did not exit ("end"), or did not become ready, in time.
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
