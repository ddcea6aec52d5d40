import { fixFor } from "../../cluster/settings/index.ts";
import { createNodeLog } from "../../lib/host/node/index.ts";
import { OperationError } from "../../operations/base/index.ts";
import { MasterStartError } from "../../operations/machine/index.ts";
import { serveMachine } from "../../operations/serve/index.ts";
import { CliError, type ErrorCode, EXIT, type ExitCode, toCliError } from "../errors.ts";
import { toMasterStartCliError } from "../verbs/master.ts";
import { resolveMachineDir } from "./flags.ts";

/** After these errors a restart would fail in the same way, so the exit code tells systemd not to try. */
const NON_RETRYABLE_CODES: readonly ErrorCode[] = [
  "TE0108", // The data is damaged and cannot be repaired.
  "TE0114", // Certificates are missing.
  "TE0119", // The master has lost its data.
  "TE0120", // The other masters belong to a different cluster.
  "TE1001", // The machine has not been set up.
];

/**
 * Implements `trimast serve`, which runs this machine's master and node in the foreground. The systemd service runs
 * this command.
 */
export async function serve(flags: { readonly dataDir?: string }): Promise<ExitCode> {
  const dataDir = resolveMachineDir(flags);
  const stderrLog = createNodeLog({});
  return serveMachine(dataDir, stderrLog).catch(async (error: unknown) => {
    if (!(error instanceof MasterStartError || error instanceof OperationError)) throw error;
    const { code, message, fix, exit } =
      error instanceof MasterStartError ? await toMasterStartCliError(error.master, error.cause) : toCliError(error);
    throw new CliError(code, message, {
      fix: code === "TE0115" ? fixFor("diskFull") : fix,
      cause: error.cause,
      exit: NON_RETRYABLE_CODES.includes(code) ? EXIT.noRestart : exit,
    });
  });
}
