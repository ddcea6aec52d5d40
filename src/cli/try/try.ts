import { saveFindings, saveReport } from "../../testing/try/index.ts";
import { SearchAbortedError } from "../../testing/try/types.ts";
import { CliError, type ErrorCode, EXIT, type ExitCode } from "../errors.ts";
import type { Out } from "../out.ts";
import { listenForInterrupt } from "../signals.ts";
import { startCleanup } from "./cleanup.ts";
import { parseTryFlags, type TryFlags } from "./flags.ts";
import { junitErrorText } from "./junit.ts";
import { ProgressPrinter } from "./progress-printer.ts";
import { reportJson } from "./report-json.ts";
import { junitText } from "./report-junit.ts";
import { summaryText } from "./report-text.ts";
import { search } from "./search.ts";

// Implements `trimast try`, which searches for bugs in a Kubernetes controller by injecting faults.

const ERROR_CODES: Readonly<Record<SearchAbortedError["category"], ErrorCode>> = {
  "start failed": "TE0901",
  "baseline failed": "TE0902",
  "invalid input": "TE0002",
};

/** Runs the search, prints and saves its reports, and returns the exit code. */
export async function runTryCommand(command: readonly string[], flags: TryFlags, out: Out): Promise<ExitCode> {
  const settings = await parseTryFlags(flags);
  const saveJunit = (text: string): void => {
    if (flags.junit !== undefined) saveReport(flags.junit, text);
  };
  const interrupted = listenForInterrupt();
  // Writing the file now also shows that it is writable, before the long search begins.
  saveJunit(junitErrorText(command, "trimast try did not finish"));
  const printer = new ProgressPrinter(out, flags.output === "json");
  for (const warning of settings.warnings) printer.warn(warning);

  const cleanup = await startCleanup(out);
  try {
    const report = await search({ command, settings, flags, cleanup, printer, signal: interrupted });
    saveJunit(junitText(report));
    saveFindings(report.findingsFile, report.results);
    printer.print(summaryText(out.style, report));
    const json = reportJson(report);
    if (flags.output === "json") out.print(JSON.stringify(json, undefined, 2));

    if (json.verdict === "failed") return EXIT.failed;
    if (interrupted.aborted) return EXIT.interrupted;
    if (json.verdict === "passed") return EXIT.done;
    // No plan had a conclusive result, or the time limit left an alarm open.
    return EXIT.notReady;
  } catch (error) {
    if (interrupted.aborted) return EXIT.interrupted;
    if (!(error instanceof SearchAbortedError)) throw error;
    saveJunit(junitErrorText(command, error.message));
    if (flags.output === "json")
      out.print(JSON.stringify({ verdict: "none", code: ERROR_CODES[error.category], why: error.message }, undefined, 2));
    throw new CliError(ERROR_CODES[error.category], error.message, { fix: error.fix });
  } finally {
    printer.progress("");
    await cleanup.end();
  }
}
