import { createNodeLog } from "../../lib/host/node/index.js";
import { OperationError } from "../../operations/base/index.js";
import { MasterStartError } from "../../operations/machine/index.js";
import { serveMachine } from "../../operations/serve/index.js";
import { CliError, type ErrorCode, EXIT, type ExitCode, toCliError } from "../errors.js";
import { startError } from "../verbs/master.js";
import { resolveMachineDir } from "./flags.js";

/**
 * After these errors a restart would fail in the same way, so the exit code tells systemd not to try it. In order, they
 * mean: unrepairable data, missing certificates, lost data, a different cluster, and a machine that is not set up.
 */
const NON_RETRYABLE_CODES: readonly ErrorCode[] = ["TE0108", "TE0114", "TE0119", "TE0120", "TE1001"];

/**
 * Implements `trimast serve`, which runs this machine's master and node in the foreground. The systemd service runs
 * this command.
 */
export async function serve(flags: { readonly dataDir?: string }): Promise<ExitCode> {
  return serveMachine(resolveMachineDir(flags), createNodeLog({})).catch(async (error: unknown) => {
    if (!(error instanceof MasterStartError || error instanceof OperationError)) throw error;
    const { code, message, fix, exit } =
      error instanceof MasterStartError ? await startError(error.master, error.cause) : toCliError(error);
    throw new CliError(code, message, { fix, cause: error.cause, exit: NON_RETRYABLE_CODES.includes(code) ? EXIT.stayDown : exit });
  });
}
