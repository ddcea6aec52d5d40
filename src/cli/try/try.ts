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

// Implements `trimast try`, which searches for bugs in a Kubernetes controller (the "program" in messages) by injecting faults.
// The user supplies the controller's command line and a shell script of test steps. The search has three phases:
// 1. It runs the steps several times without faults, and records the controller's behavior as the baseline.
// 2. It derives plans from the baseline. A plan says which fault to inject, and when.
// 3. It runs the steps again for each plan, and compares the outcome with the baseline.
// Reports, options and error categories call the baseline the "reference", because outcomes are compared with it.

/**
 * The CLI error code for each reason to abort the search: the controller did not start ("start"), no usable baseline could be
 * recorded ("reference"), or the user's input is invalid ("input").
 */
const ERROR_CODES = { start: "TE0901", reference: "TE0902", input: "TE0002" } as const satisfies Record<
  SearchAbortedError["category"],
  ErrorCode
>;

/** Runs the search, prints and saves its reports, and returns the exit code. */
export async function runTryCommand(command: readonly string[], flags: TryFlags, out: Out): Promise<ExitCode> {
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
    const report = await search({ command, request, flags, cleanup, printer, signal: interrupted });
    saveJunit(junitText(report));
    saveFindings(report.findingsFile, report.results);
    printer.print(summaryText(out.style, report));
    const json = reportJson(report);
    if (flags.output === "json") out.print(JSON.stringify(json, undefined, 2));
    if (json.verdict === "failed") return EXIT.failed;
    if (interrupted.aborted) return EXIT.interrupted;
    if (json.verdict === "passed") return EXIT.done;
    // The remaining verdict, "none", means that the search was inconclusive. It uses the exit code with which other commands
    // report a timeout while waiting for readiness.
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

interface SearchContext {
  readonly command: readonly string[];
  /** The settings that were parsed from `flags`. */
  readonly request: TryRequest;
  readonly flags: TryFlags;
  /** A helper process that removes the temporary directory and kills child processes, even if this process is killed. */
  readonly cleanup: Cleanup;
  readonly printer: ProgressPrinter;
  /** Aborts when the user interrupts the command. */
  readonly signal: AbortSignal;
}

/** Applies --only, --except and --shard. Throws if no plan is left. */
function choosePlans(all: readonly Plan[], { request, flags }: SearchContext): readonly Plan[] {
  const plans = request.selectPlans(all);
  if (plans.length > 0) return plans;
  if (all.length === 0)
    throw new SearchAbortedError(
      "reference",
      "the program neither writes nor watches, so no fault can affect it",
      "use --steps to create objects for it to act on",
    );
  const faultKindsHint = `the plans for this program use these faults: ${[...new Set(all.map(({ kind }) => kind))].join(",")}`;
  if (flags.shard !== undefined)
    throw new SearchAbortedError("input", `shard ${flags.shard} has no plan`, `use fewer shards; ${faultKindsHint}`);
  throw new SearchAbortedError("input", "--only and --except leave no plan for this program", faultKindsHint);
}

/** Sets up the search within the time limit. Each request of the controller that RBAC denies is added to `deniedRequests`. */
function setUpSearch({ command, request, cleanup, printer, signal }: SearchContext, limit: TimeLimit, deniedRequests: Set<string>) {
  const { scenario, jobs, baselineBasePath } = request;
  return limit.enforceDuringBaseline(() =>
    prepareSearch(scenario, {
      command,
      tempDir: cleanup.directory,
      // Register each child process with the cleanup process, which kills the child's process group if this process exits first.
      guard: (child) => cleanup.guard(child, /* isGroup */ true),
      signal: AbortSignal.any([signal, limit.graceExpiredSignal]),
      // A baseline run that fails saves its log and recording at this path.
      referenceFiles: baselineBasePath,
      isParallel: jobs > 1,
      warn: (text) => printer.warn(text),
      onDenied: (deniedRequest) => {
        if (!deniedRequests.has(deniedRequest)) printer.print(warn(printer.style, `RBAC denied the program: ${deniedRequest}`));
        deniedRequests.add(deniedRequest);
      },
    }),
  );
}

async function search(context: SearchContext): Promise<TryReport> {
  const { command, request, flags, printer } = context;
  const { scenario, jobs, timeLimitMs: limitMs, basePathFor, baselineBasePath, findingsFile, hasDeadline } = request;
  // --plan replays one plan from a file, and --accept lists known failures that do not fail the search.
  const { savedPlan: planFile, accepted: acceptedFailures } = request;
  const limit = new TimeLimit(limitMs, `${baselineBasePath}.log`);
  const startMs = performance.now();
  const deniedRequests = new Set<string>();
  printer.progress("  setting up");
  const prepared = await setUpSearch(context, limit, deniedRequests);
  // `plans` counts the selected plans, and `allPlans` includes those that flags exclude. Both start at 1, which is correct
  // for --plan, and are updated after the baseline runs. `stopped` collects the plans that were aborted without a result.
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
  const options: SearchOptions = {
    jobs,
    failuresMax,
    // If true, --patience (the time that a controller has to recover from a fault) is a hard deadline, and is never extended.
    hasDeadline,
    // At --time-limit, this signal stops the running plans and prevents new ones from starting.
    stop: limit.limitReachedSignal,
    // Returns the path, without an extension, at which a plan's files are saved.
    basePathFor,
    accepted: acceptedFailures,
    onFinished,
    onStopped,
  };
  const report = (outcome: Pick<TryReport, "reference" | "results" | "isReferenceCached">): TryReport => {
    // Report the --accept entries that matched no failure, unless only a single plan was replayed.
    const unusedAccepted = planFile === undefined ? acceptedFailures.unused : [];
    const denied = [...deniedRequests];
    return { ...progress, ...outcome, scenario, denied, findingsFile, unusedAccepted, tookMs: performance.now() - startMs };
  };

  // If the plan file contains a usable baseline, the baseline runs are skipped.
  const cachedRun = planFile && (await runWithCachedBaseline(prepared, planFile, options));
  if (cachedRun !== undefined) {
    printer.print(SAVED_BASELINE_LINE);
    cachedRun.results.forEach(onFinished);
    return report({ ...cachedRun, isReferenceCached: true });
  }
  const onBaselineRunFinished = (runs: number): void => printer.progress(`  ${runs} of ${BASELINE_RUNS} runs without faults`);
  onBaselineRunFinished(0);
  await limit.enforceDuringBaseline(() => prepared.recordBaseline(onBaselineRunFinished));
  const { baseline } = prepared;
  printer.print(baselineLine(printer.style, baseline));
  const all = planFile === undefined ? request.dropOptInPlans(generatePlans(baseline, scenario.endpoints)) : [planFile.plan];
  const plans = choosePlans(all, context);
  progress.plans = plans.length;
  progress.allPlans = all.length;
  showProgress();
  const results = await limit.enforceDuringPlans(() => runPlans(prepared, plans, options));
  // Read the baseline again, because more baseline runs may have been made to confirm that a failure was real.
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
    this.#printToStderr(warn(this.#out.errorStyle, text));
  }
  /** Replaces the progress line. An empty text clears it. */
  progress(text: string): void {
    if (process.stderr.isTTY) process.stderr.write(`\r\u001b[K${text}`);
    else if (text !== "" && performance.now() - this.#lastProgressMs > TRY_PROGRESS_MS) {
      this.#lastProgressMs = performance.now();
      this.#printToStderr(text);
    }
  }
  #printToStderr(line: string): void {
    this.#out.complain(line);
  }
}
