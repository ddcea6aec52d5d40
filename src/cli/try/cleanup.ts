import { CleanupProcess } from "../../testing/keeper/index.ts";
import { CliError, type ErrorCode } from "../errors.ts";
import type { Out } from "../out.ts";
import { warn } from "../style.ts";
import type { UpFlags } from "../up/flags.ts";

export interface TemporaryClusterFlags extends UpFlags {
  /** The cluster uses the configured ports instead of free ones. */
  readonly keepPorts?: boolean;
}

export type Cleanup = CleanupProcess<TemporaryClusterFlags, ErrorCode>;

/**
 * Starts the cleanup process, a child process that owns the temporary directory and cluster of `trimast run` and
 * `trimast try`, and removes them even if this process is killed. Its output is printed to standard error (`out.complain`).
 */
export const startCleanup = (out: Out): Promise<Cleanup> =>
  CleanupProcess.start<TemporaryClusterFlags, ErrorCode>({
    report: ({ kind, text }) => out.complain(kind === "warning" ? warn(out.errorStyle, text) : text),
    toError: ({ code, message, fix }) => new CliError(code, message, { fix }),
  });
