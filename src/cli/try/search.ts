import { generatePlans, listCreations, type Plan } from "../../faults/search/index.ts";
import type { SecretValues } from "../../kube/secrets/index.ts";
import {
  BASELINE_RUNS,
  EXTENDED_WAIT_MS,
  prepareSearch,
  redactRace,
  redactResult,
  runPlans,
  runWithCachedBaseline,
  type SearchOptions,
} from "../../testing/try/index.ts";
import { type PlanResult, SearchAbortedError, type StoppedPlan } from "../../testing/try/types.ts";
import { warn } from "../style.ts";
import type { Cleanup } from "./cleanup.ts";
import { estimateMs, type Pace } from "./estimate.ts";
import type { TryFlags, TrySettings } from "./flags.ts";
import type { ProgressPrinter } from "./progress-printer.ts";
import type { TryReport } from "./report.ts";
import { baselineLine, creationLines, progressText, resultText, SAVED_BASELINE_LINE } from "./report-text.ts";
import { TimeLimit } from "./time-limit.ts";

// `trimast try` searches for bugs in the user's program, such as a Kubernetes controller, by injecting faults. The user supplies the
// program's command line and a shell script of test steps. The search has three phases:
// 1. It runs the steps several times without faults, and records the program's behavior as the baseline.
// 2. It derives plans from the baseline. A plan says which fault to inject, and when.
// 3. It runs the steps again for each plan, and compares the outcome with the baseline.
//
// `--plan FILE` replays one saved plan instead of deriving plans. When `--time-limit` is reached, no further plan starts, and any work
// that remains after a grace period is aborted.

interface SearchContext {
  readonly command: readonly string[];
  readonly settings: TrySettings;
  readonly flags: TryFlags;
  /** A helper process that removes the temporary directory and kills child processes, even if this process is killed. */
  readonly cleanup: Cleanup;
  readonly printer: ProgressPrinter;
  /** Aborts when the user interrupts the command. */
  readonly signal: AbortSignal;
}

/** The part of the report that is filled in while the plans run. */
interface Progress extends Pick<TryReport, "command" | "jobs" | "hasDeadline"> {
  selectedPlanCount: number;
  totalPlanCount: number;
  readonly results: PlanResult[];
  readonly stoppedPlans: StoppedPlan[];
  plansStartMs: number;
  /** When the extended wait of each unfinished plan ends, by the plan's number. */
  readonly waitEndsMs: Map<number, number>;
}

function measurePace({ jobs, selectedPlanCount, results, plansStartMs, waitEndsMs }: Progress): Pace {
  const nowMs = performance.now();
  const longWaitsLeftMs = [...waitEndsMs.values()].map((endMs) => Math.max(0, endMs - nowMs));
  return { jobs, selectedPlanCount, finishedCount: results.length, elapsedMs: nowMs - plansStartMs, longWaitsLeftMs };
}

export async function search(context: SearchContext): Promise<TryReport> {
  const { command, settings, printer } = context;
  const { scenario, jobs, findingsFile, hasDeadline, planFile } = settings;
  const baselineLogPath = `${settings.baselineBasePath}.log`;
  const limit = new TimeLimit(settings.timeLimitMs, baselineLogPath);
  const startMs = performance.now();
  const deniedRequests = new Set<string>();
  printer.progress("  setting up");
  const prepared = await setUpSearch(context, limit, deniedRequests);

  // The initial counts are right for `--plan`. Otherwise they are replaced once the plans are known.
  const progress: Progress = {
    command,
    jobs,
    hasDeadline,
    selectedPlanCount: 1,
    totalPlanCount: 1,
    results: [],
    stoppedPlans: [],
    plansStartMs: performance.now(),
    waitEndsMs: new Map(),
  };
  const { secrets } = prepared.config;
  const options = createSearchOptions(context, limit, progress, secrets);
  const buildReport = (outcome: Pick<TryReport, "baseline" | "results" | "isBaselineCached">): TryReport => ({
    ...progress,
    ...outcome,
    baseline: { ...outcome.baseline, races: outcome.baseline.races.map((race) => redactRace(race, secrets)) },
    results: outcome.results.map((result) => redactResult(result, secrets)),
    scenario,
    deniedRequests: [...deniedRequests],
    findingsFile,
    // A single replayed plan cannot show that a known failure in the `--accept` file no longer occurs.
    unusedAcceptLines: planFile === undefined ? settings.acceptedFindings.unusedLines : [],
    tookMs: performance.now() - startMs,
    allPlansMs: estimateMs({ ...measurePace(progress), longWaitsLeftMs: [] }, progress.totalPlanCount),
  });

  // If the plan file contains a usable baseline, the baseline runs are skipped.
  const cachedRun = planFile && (await runWithCachedBaseline(prepared, planFile, options));
  if (cachedRun !== undefined) {
    printer.print(SAVED_BASELINE_LINE);
    cachedRun.results.forEach(options.onFinished);
    return buildReport({ ...cachedRun, isBaselineCached: true });
  }

  const onBaselineRunFinished = (runs: number): void => printer.progress(`  ${runs} of ${BASELINE_RUNS} runs without faults`);
  onBaselineRunFinished(0);
  await limit.enforceDuringBaseline(() => prepared.recordBaseline(onBaselineRunFinished));
  const { baseline } = prepared;
  printer.print(baselineLine(printer.style, baseline));
  printer.print(creationLines(printer.style, listCreations(baseline, prepared.setupState.initialState)));

  // Some faults are opt-in: their plans are dropped unless `--only` lists them.
  const all = planFile === undefined ? settings.dropOptInPlans(generatePlans(baseline, scenario.endpoints)) : [planFile.plan];
  const plans = choosePlans(all, context);
  progress.selectedPlanCount = plans.length;
  progress.totalPlanCount = all.length;
  progress.plansStartMs = performance.now();
  printer.progress(progressText(progress, measurePace(progress), limit.leftMs));

  const results = await limit.enforceDuringPlans(() => runPlans(prepared, plans, options));
  // Read the baseline again, because more baseline runs may have been made to confirm that a failure was real.
  return buildReport({ baseline: prepared.baseline, results, isBaselineCached: false });
}

/** Sets up the search within the time limit. Each request of the program that RBAC denies is added to `deniedRequests`. */
function setUpSearch({ command, settings, cleanup, printer, signal }: SearchContext, limit: TimeLimit, deniedRequests: Set<string>) {
  const { scenario, jobs, baselineBasePath } = settings;
  return limit.enforceDuringBaseline(() =>
    prepareSearch(scenario, {
      command,
      tempDir: cleanup.directory,
      registerForCleanup: (child) => cleanup.killOnExit(child, /* isGroup */ true),
      signal: AbortSignal.any([signal, limit.graceExpiredSignal]),
      baselineBasePath,
      isParallel: jobs > 1,
      warn: (text) => printer.warn(text),
      onDenied: (deniedRequest) => {
        if (!deniedRequests.has(deniedRequest)) printer.print(warn(printer.style, `RBAC denied the program: ${deniedRequest}`));
        deniedRequests.add(deniedRequest);
      },
    }),
  );
}

function createSearchOptions(
  { settings, flags, printer }: SearchContext,
  limit: TimeLimit,
  progress: Progress,
  secrets: SecretValues,
): SearchOptions {
  const { jobs, hasDeadline, basePathFor, acceptedFindings } = settings;
  const showProgress = (): void => printer.progress(progressText(progress, measurePace(progress), limit.leftMs));
  return {
    jobs,
    failuresMax: flags.failFast ? 1 : Number.POSITIVE_INFINITY,
    hasDeadline,
    timeLimitSignal: limit.limitReachedSignal,
    basePathFor,
    acceptedFindings,
    onFinished: (result) => {
      progress.results.push(result);
      progress.waitEndsMs.delete(result.number);
      const text = resultText(printer.style, redactResult(result, secrets), progress);
      if (text !== undefined) printer.print(text);
      showProgress();
    },
    onExtendedWait: (number) => {
      progress.waitEndsMs.set(number, performance.now() + EXTENDED_WAIT_MS);
      showProgress();
    },
    onStopped: (plan) => void progress.stoppedPlans.push({ ...plan, hasAlarm: progress.waitEndsMs.has(plan.number) }),
  };
}

/** Applies --only, --except and --shard. Throws if no plan is left. */
function choosePlans(all: readonly Plan[], { settings, flags }: SearchContext): readonly Plan[] {
  const plans = settings.selectPlans(all);
  if (plans.length > 0) return plans;
  if (all.length === 0)
    throw new SearchAbortedError(
      "baseline failed",
      "the program neither writes nor watches, so no fault can affect it",
      "use --steps to create objects for it to act on",
    );
  const faultKindsHint = `the plans for this program use these faults: ${[...new Set(all.map(({ kind }) => kind))].join(",")}`;
  if (flags.shard !== undefined)
    throw new SearchAbortedError("invalid input", `shard ${flags.shard} has no plan`, `use fewer shards; ${faultKindsHint}`);
  throw new SearchAbortedError("invalid input", "--only and --except leave no plan for this program", faultKindsHint);
}
