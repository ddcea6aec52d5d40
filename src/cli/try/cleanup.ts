import { CleanupProcess } from "../../testing/keeper/index.js";
import { CliError, type ErrorCode } from "../errors.js";
import type { Out } from "../out.js";
import { warn } from "../style.js";
import type { UpFlags } from "../up/plan.js";

export type Cleanup = CleanupProcess<UpFlags, ErrorCode>;

/** Starts the process in `keeper-process.ts`, and prints what it reports. */
export const startCleanup = (out: Out): Promise<Cleanup> =>
  CleanupProcess.start<UpFlags, ErrorCode>({
    report: ({ kind, text }) => out.complain(kind === "warning" ? warn(out.errorStyle, text) : text),
    toError: ({ code, message, fix }) => new CliError(code, message, { fix }),
  });
