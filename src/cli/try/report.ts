import { type Baseline, type Difference, listWatches, type Race, selectReconcileWrites } from "../../faults/search/index.ts";
import { toOneLine } from "../../lib/base/index.ts";
import { pluralize } from "../../lib/base/words/index.ts";
import { hasPassedInTime, type PlanResult, type Scenario, type StoppedPlan } from "../../testing/try/types.ts";

// Defines the report of `trimast try`, and the parts that its text, JSON and JUnit formats share. That command tests a controller. It
// records a baseline from runs without faults, then repeats the test for each plan of faults, and gives each plan a verdict.

export interface TryReport {
  /** The controller's command line. */
  readonly command: readonly string[];
  /** The test's steps and settings. */
  readonly scenario: Scenario;
  /** The number of plans that run in parallel. */
  readonly jobs: number;
  /** True if the recovery timeout was a hard deadline, so that a plan may have failed only because the controller was slow. */
  readonly hasDeadline: boolean;
  readonly baseline: Baseline;
  /** True if the baseline was read from the file given with `--plan`, instead of being recorded. */
  readonly isBaselineCached: boolean;
  /** Requests of the controller that RBAC has denied, in any run. */
  readonly deniedRequests: readonly string[];
  /** The file to which the failures were written, in the format that `--accept` reads. */
  readonly findingsFile: string;
  /** The lines of the `--accept` file that matched no failure. */
  readonly unusedAcceptLines: readonly string[];
  /** The number of plans that were selected to run, including those that were not run because the command stopped early. */
  readonly selectedPlanCount: number;
  /** The number of plans before flags such as `--only` and `--shard` selected some of them. */
  readonly totalPlanCount: number;
  /** The plans that were aborted before they had a result. */
  readonly stoppedPlans: readonly StoppedPlan[];
  readonly results: readonly PlanResult[];
  readonly tookMs: number;
  /** The estimated time for all plans. It is undefined if none has ended. */
  readonly allPlansMs: number | undefined;
}

const VALUE_CHARS_MAX = 100;

export const truncate = (value: string): string =>
  toOneLine(value.length > VALUE_CHARS_MAX ? `${value.slice(0, VALUE_CHARS_MAX)}...` : value);

export const withVerdict = ({ results }: Pick<TryReport, "results">, verdict: PlanResult["verdict"]) =>
  results.filter((result) => result.verdict === verdict);

export const countVerdict = (report: Pick<TryReport, "results">, verdict: PlanResult["verdict"]): number =>
  withVerdict(report, verdict).length;

/** Returns whether the controller reached the right state after the faults, even if it did so late. */
export const hasRecovered = (result: PlanResult): boolean => hasPassedInTime(result) || result.verdict === "late";

/**
 * Counts what the baseline has recorded. Writes to bookkeeping objects, such as leader election Leases, are left out. Masked fields are
 * those that comparisons ignore, because they vary even between runs without faults.
 */
export function summarizeBaseline(baseline: Baseline) {
  const { runs, bookkeepingIds, masked } = baseline;
  const firstRunEvents = (runs[0] ?? []).flatMap(({ events }) => events);
  const writes = selectReconcileWrites(firstRunEvents, bookkeepingIds).length;
  return { runs: runs.length, writes, watches: listWatches(baseline).length, maskedFields: masked.length, masked };
}

function differenceLines({ object, path, expected, actual }: Difference): readonly string[] {
  const location = toOneLine(`${object}  ${path === "" ? "" : `${path}: `}`);
  return [`without faults  ${location}${truncate(expected)}`, `with the fault  ${location}${truncate(actual)}`];
}

/** Describes what went wrong in a plan. */
export function findingLines({ outcome }: PlanResult, maxDifferences: number): readonly string[] {
  if (!("finding" in outcome)) return outcome.kind === "inconclusive" ? [outcome.why] : [];
  const { text, differences } = outcome.finding;
  const more = differences.length > maxDifferences ? [`and ${pluralize(differences.length - maxDifferences, "more difference")}`] : [];
  return [...text.split("\n"), ...differences.slice(0, maxDifferences).flatMap(differenceLines), ...more];
}

/** A failed plan is replayed to confirm the failure. If that replay was interrupted, the plan does not count as completed. */
const countCompletedPlans = ({ results }: TryReport): number => results.filter((result) => !result.isConfirmationInterrupted).length;

/** Returns the plans that raised an alarm and were stopped before it was confirmed or cleared. With one of them, a search cannot pass. */
export const listOpenAlarms = ({ results, stoppedPlans }: TryReport): readonly Pick<PlanResult, "number" | "plan">[] => [
  ...results.filter(({ isConfirmationInterrupted }) => isConfirmationInterrupted),
  ...stoppedPlans.filter(({ hasAlarm }) => hasAlarm),
];

export const isPartial = (report: TryReport): boolean => countCompletedPlans(report) < report.totalPlanCount;

export function partialRunText(report: TryReport): string {
  const completed = countCompletedPlans(report);
  const percent = Math.floor((100 * completed) / report.totalPlanCount);
  return `partial run: ${completed} of ${pluralize(report.totalPlanCount, "plan")} played (${percent} %)`;
}

/** Returns the fields whose final value depends on a race in the controller. Each field is listed once. */
export function collectRaces(report: TryReport): readonly Race[] {
  const racesFromPlans = withVerdict(report, "race")
    .flatMap(({ outcome }) => ("finding" in outcome ? outcome.finding.differences : []))
    .map(({ object, path, expected, actual }) => ({ object, path, values: [expected, actual].sort() }));
  const raceByField = new Map([...racesFromPlans, ...report.baseline.races].map((race) => [`${race.object} ${race.path}`, race]));
  return [...raceByField.values()];
}
