import { generatePlans, type Plan } from "../../faults/search/index.js";
import {
  BASELINE_RUNS,
  prepareSearch,
  runPlans,
  runWithCachedBaseline,
  type SearchOptions,
  saveFindings,
  saveJunitReport,
} from "../../testing/try/index.js";
import { type PlanResult, SearchAbortedError, type StoppedPlan } from "../../testing/try/types.js";
import { CliError, type ErrorCode, EXIT, type ExitCode } from "../errors.js";
import { TRY_PROGRESS_MS } from "../limits.js";
import type { Out } from "../out.js";
import { listenForInterrupt } from "../signals.js";
import { warn } from "../style.js";
import { type Cleanup, startCleanup } from "./cleanup.js";
import { parseTryFlags, type TryFlags, type TryRequest } from "./flags.js";
import {
  baselineLine,
  junitErrorText,
  junitText,
  progressText,
  reportJson,
  resultText,
  SAVED_BASELINE_LINE,
  summaryText,
  type TryReport,
} from "./report.js";
import { TimeLimit } from "./time-limit.js";

// Implements `trimast try`, which searches for bugs in a controller by injecting faults. It runs the user's steps
// without faults to record a baseline, derives fault plans from that, and runs the steps again with each plan. Reports
// and error categories call the baseline the "reference".

const ERROR_CODES = { start: "TE0901", reference: "TE0902", input: "TE0002" } as const satisfies Record<
  SearchAbortedError["category"],
  ErrorCode
>;

/** Runs the search, prints and saves its reports, and returns the exit code. */
export async function tryProgram(command: readonly string[], flags: TryFlags, out: Out): Promise<ExitCode> {
  const request = await parseTryFlags(flags);
  const saveJunit = (text: string): void => {
    if (flags.junit !== undefined) saveJunitReport(flags.junit, text);
  };
  const interrupted = listenForInterrupt();
  // Writing the file now also shows that it is writable, before the long search begins.
  saveJunit(junitErrorText(command, "trimast try did not finish"));
  const printer = new ProgressPrinter(out, flags.output === "json");
  for (const warning of request.warnings) printer.warn(warning);
  const cleanup = await startCleanup(out);
  try {
    const report = await search({ command, request, flags, cleanup, screen: printer, signal: interrupted });
    saveJunit(junitText(report));
    saveFindings(report.findingsFile, report.results);
    printer.print(summaryText(out.style, report));
    const json = reportJson(report);
    if (flags.output === "json") out.print(JSON.stringify(json, undefined, 2));
    if (json.verdict === "failed") return EXIT.failed;
    if (interrupted.aborted) return EXIT.interrupted;
    return json.verdict === "passed" ? EXIT.done : EXIT.notReady;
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

interface SearchContext {
  readonly command: readonly string[];
  readonly request: TryRequest;
  readonly flags: TryFlags;
  readonly cleanup: Cleanup;
  readonly screen: ProgressPrinter;
  readonly signal: AbortSignal;
}

function choosePlans(all: readonly Plan[], { request, flags }: SearchContext): readonly Plan[] {
  const plans = request.selectPlans(all);
  if (plans.length > 0) return plans;
  if (all.length === 0)
    throw new SearchAbortedError(
      "reference",
      "the program neither writes nor watches, so no fault can hit it",
      "give it work with --steps",
    );
  const faults = `its plans have these faults: ${[...new Set(all.map(({ kind }) => kind))].join(",")}`;
  if (flags.shard !== undefined) throw new SearchAbortedError("input", `shard ${flags.shard} has no plan`, `use fewer shards; ${faults}`);
  throw new SearchAbortedError("input", "--only and --except leave no plan for this program", faults);
}

async function search(context: SearchContext): Promise<TryReport> {
  const { command, request, flags, cleanup, screen: printer, signal } = context;
  const { scenario, saved, jobs, limitMs, basePathFor, baselineBasePath, accepted, findingsFile, hasDeadline } = request;
  const limit = new TimeLimit(limitMs, `${baselineBasePath}.log`);
  const startMs = performance.now();
  const denied = new Set<string>();
  printer.progress("  setting up");
  const prepared = await limit.beforePlans(() =>
    prepareSearch(scenario, {
      command,
      tempDir: cleanup.directory,
      // The cleanup process kills the child's process group if this process exits first.
      guard: (child) => cleanup.guard(child, true),
      signal: AbortSignal.any([signal, limit.signal]),
      referenceFiles: baselineBasePath,
      isParallel: jobs > 1,
      warn: (text) => printer.warn(text),
      onDenied: (deniedRequest) => {
        if (!denied.has(deniedRequest)) printer.print(warn(printer.style, `RBAC denied the program: ${deniedRequest}`));
        denied.add(deniedRequest);
      },
    }),
  );
  const progress = { command, jobs, hasDeadline, plans: 1, allPlans: 1, results: [] as PlanResult[], stopped: [] as StoppedPlan[] };
  const showProgress = (): void => printer.progress(progressText(progress, limit.leftMs));
  const onFinished = (result: PlanResult): void => {
    progress.results.push(result);
    const text = resultText(printer.style, result, progress);
    if (text !== undefined) printer.print(text);
    showProgress();
  };
  const failuresMax = flags.failFast ? 1 : Number.POSITIVE_INFINITY;
  const onStopped = (plan: StoppedPlan): void => void progress.stopped.push(plan);
  const options: SearchOptions = { jobs, failuresMax, hasDeadline, stop: limit.stop, basePathFor, accepted, onFinished, onStopped };
  const report = (outcome: Pick<TryReport, "reference" | "results" | "isReferenceCached">): TryReport => {
    const unusedAccepted = saved === undefined ? accepted.unused : [];
    return { ...progress, ...outcome, scenario, denied: [...denied], findingsFile, unusedAccepted, tookMs: performance.now() - startMs };
  };

  // `saved` is the file given with --plan. If its stored baseline can be used, the runs without faults are skipped.
  const cachedRun = saved && (await runWithCachedBaseline(prepared, saved, options));
  if (cachedRun !== undefined) {
    printer.print(SAVED_BASELINE_LINE);
    cachedRun.results.forEach(onFinished);
    return report({ ...cachedRun, isReferenceCached: true });
  }
  const onBaselineRunFinished = (runs: number): void => printer.progress(`  ${runs} of ${BASELINE_RUNS} runs without faults`);
  onBaselineRunFinished(0);
  await limit.beforePlans(() => prepared.recordBaseline(onBaselineRunFinished));
  const { baseline } = prepared;
  printer.print(baselineLine(printer.style, baseline));
  const all = saved === undefined ? request.dropOptInPlans(generatePlans(baseline, scenario.endpoints)) : [saved.plan];
  const plans = choosePlans(all, context);
  progress.plans = plans.length;
  progress.allPlans = all.length;
  showProgress();
  const results = await limit.duringPlans(() => runPlans(prepared, plans, options));
  // Read the baseline again, because confirming a failure may have added runs to it.
  return report({ reference: prepared.baseline, results, isReferenceCached: false });
}

/**
 * Prints results, with one line of progress below them on standard error. If that is not a terminal, the progress line
 * is printed periodically instead.
 */
class ProgressPrinter {
  readonly style: Out["style"];
  readonly #out: Out;
  readonly #isJson: boolean;
  #lastProgressMs = performance.now();

  constructor(out: Out, isJson: boolean) {
    this.#out = out;
    this.#isJson = isJson;
    this.style = out.style;
  }
  print(text: string): void {
    this.progress("");
    if (!this.#isJson) this.#out.print(text);
  }
  warn(text: string): void {
    this.progress("");
    this.#out.complain(warn(this.#out.errorStyle, text));
  }
  progress(text: string): void {
    if (process.stderr.isTTY) process.stderr.write(`\r\u001b[K${text}`);
    else if (text !== "" && performance.now() - this.#lastProgressMs > TRY_PROGRESS_MS) {
      this.#lastProgressMs = performance.now();
      this.#out.complain(text);
    }
  }
}
