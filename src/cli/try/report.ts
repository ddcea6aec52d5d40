import { type Baseline, type Difference, listWatches, type Race, selectReconcileWrites } from "../../faults/search/index.js";
import { formatShortDuration } from "../../faults/table/index.js";
import { EXTENDED_WAIT_MS } from "../../testing/try/index.js";
import type { PlanResult, Scenario, StoppedPlan } from "../../testing/try/types.js";
import { shellQuote } from "../hints.js";
import { formatAge } from "../printers.js";
import { bad, ok, paint, type Style, warn } from "../style.js";

// Formats the results of `trimast try` as text, JSON and JUnit XML. That command tests a controller (the "program" in
// messages). It first records a baseline from runs without faults. It then runs many plans. A plan is a fault scenario: the test is
// repeated with injected faults, and the cluster's state is compared with the baseline. Each plan gets one of these verdicts:
//
// - "passed" or "failed". A failure only counts if a rerun confirms it.
// - "unconfirmed": the plan failed once, but no rerun reproduced the failure.
// - "accepted": the plan failed in a way that the user has listed in the `--accept` file.
// - "late": the controller missed the default recovery timeout, but recovered in the extra time that it then gets (EXTENDED_WAIT_MS).
// - "another trace": the controller reached the right states, but through a different sequence of changes than in the baseline.
// - "race": a field differed from the baseline, but that field also varies without faults.
// - "not reached": the controller never sent the request that the fault was meant to affect.
// - "inconclusive": the run could not continue, for a reason other than the controller.

export interface TryReport {
  /** The controller's command line. */
  readonly command: readonly string[];
  /** The test's steps and settings. */
  readonly scenario: Scenario;
  /** The number of plans that run in parallel. */
  readonly jobs: number;
  /**
   * True if the recovery timeout was set with `--patience`, or comes from a `--plan` file. The controller then gets no extra time, so
   * no plan is "late", and a plan may have failed only because the controller was slow.
   */
  readonly hasDeadline: boolean;
  /** The baseline, which is the behavior on which the runs without faults agreed. Plan files and the JSON output call it "reference". */
  readonly reference: Baseline;
  /** True if the baseline was read from the file given with `--plan`, instead of being recorded. */
  readonly isReferenceCached: boolean;
  /** Requests of the controller that RBAC has denied, in any run. */
  readonly denied: readonly string[];
  /** The file to which the failures were written, in the format that `--accept` reads. */
  readonly findingsFile: string;
  /** The lines of the `--accept` file that matched no failure. */
  readonly unusedAccepted: readonly string[];
  /** The number of plans that were selected to run, including those that were not run because the command stopped early. */
  readonly plans: number;
  /** The number of plans before flags such as `--only` and `--shard` selected some of them. */
  readonly allPlans: number;
  /** The plans that were aborted before they had a result. */
  readonly stopped: readonly StoppedPlan[];
  readonly results: readonly PlanResult[];
  readonly tookMs: number;
}

/** The screen shows this many differences of a failed plan. `-o json` has more. */
const DIFFERENCES_SHOWN = 3;
const FIELDS_SHOWN = 10;
const VALUE_CHARS_MAX = 100;

const pluralize = (n: number, one: string, many = `${one}s`): string => `${n} ${n === 1 ? one : many}`;
const withVerdict = ({ results }: Pick<TryReport, "results">, verdict: PlanResult["verdict"]) =>
  results.filter((result) => result.verdict === verdict);

function summarizeBaseline(baseline: Baseline) {
  // `bookkeepingIds` holds bookkeeping objects such as leader-election Leases, whose writes are not counted. `masked` lists the
  // fields that are not compared, because they differ between the baseline runs.
  const { runs, bookkeepingIds: locks, masked } = baseline;
  const writes = selectReconcileWrites(
    (runs[0] ?? []).flatMap(({ events }) => events),
    locks,
  ).length;
  return { runs: runs.length, writes, watches: listWatches(baseline).length, maskedFields: masked.length, masked };
}

export const SAVED_BASELINE_LINE = '  compared with the baseline in the plan file; remove its "reference" field to record a new one';

export function baselineLine(style: Style, baseline: Baseline): string {
  const { runs, writes, watches, maskedFields } = summarizeBaseline(baseline);
  const masked =
    maskedFields === 0
      ? ""
      : `; ${pluralize(maskedFields, "field differs", "fields differ")} between them, and ${maskedFields === 1 ? "is" : "are"} not compared`;
  const head = ok(
    style,
    `${runs} runs without faults agree: ${pluralize(writes, "write")}, ${pluralize(watches, "watch", "watches")}${masked}`,
  );
  const names = [...baseline.masked.slice(0, FIELDS_SHOWN), ...(maskedFields > FIELDS_SHOWN ? ["... use -o json to see all"] : [])];
  return [head, ...names.map((name) => `    ${paint(style, "dim", name)}`)].join("\n");
}

const truncate = (value: string): string =>
  (value.length > VALUE_CHARS_MAX ? `${value.slice(0, VALUE_CHARS_MAX)}...` : value).replaceAll("\n", "\\n");

function differenceLines({ object, path, expected, actual }: Difference): readonly string[] {
  const location = `${object}  ${path === "" ? "" : `${path}: `}`;
  return [`without faults  ${location}${truncate(expected)}`, `with the fault  ${location}${truncate(actual)}`];
}

/** Returns the lines below a plan's heading, which describe what went wrong (the "finding"), with at most `maxDifferences` differences. */
function findingLines({ outcome }: PlanResult, maxDifferences: number): readonly string[] {
  if (!("finding" in outcome)) return outcome.kind === "inconclusive" ? [outcome.why] : [];
  const { text, differences } = outcome.finding;
  const more = differences.length > maxDifferences ? [`and ${pluralize(differences.length - maxDifferences, "more difference")}`] : [];
  return [...text.split("\n"), ...differences.slice(0, maxDifferences).flatMap(differenceLines), ...more];
}

/** The kinds of failure from which the controller might have recovered, given more time. */
const RECOVERABLE_FAILURE_KINDS: readonly string[] = [
  "state", // The cluster's state was wrong.
  "deaf", // The controller stopped reacting to changes.
  "check", // The --check command failed.
  "restless", // The controller never became idle.
];
const mightRecoverWithMoreTime = ({ outcome }: PlanResult): boolean =>
  "finding" in outcome && RECOVERABLE_FAILURE_KINDS.includes(outcome.finding.kind);

/**
 * Returns the suffix for a plan's description, or undefined if the plan needs no report. Races are reported in the summary
 * instead. A failed plan gets an empty suffix if a hard deadline may have cut off the controller's recovery, because the controller may
 * then be slow rather than incorrect.
 */
function verdictText(result: PlanResult, hasDeadline: boolean): string | undefined {
  const { verdict, outcome, isCutShort } = result;
  if (verdict === "failed") return hasDeadline && mightRecoverWithMoreTime(result) ? "" : ": wrong behavior";
  if (verdict === "unconfirmed")
    return `: failed once, and ${isCutShort ? "testing stopped before a rerun could confirm it" : "a rerun did not confirm it"}`;
  if (verdict === "late" && outcome.kind === "late") return `: late, recovered after ${Math.round(outcome.healedMs / 1_000)} s`;
  if (verdict === "another trace") return ": another trace";
  return verdict === "inconclusive" ? ": no verdict" : undefined;
}

export function resultText(
  style: Style,
  result: PlanResult,
  report: Pick<TryReport, "command" | "plans" | "hasDeadline">,
): string | undefined {
  const { number, plan, verdict, files } = result;
  const { command, plans } = report;
  const note = verdictText(result, report.hasDeadline);
  // `sameAs` is the number of an earlier plan with the same verdict and cause. The summary lists such duplicates.
  if (note === undefined || result.sameAs !== undefined) return undefined;
  const head = `plan ${number} of ${plans}: ${plan.text}${note}`;
  // These lines give the commands to rerun the plan, and to look at the recording of its run.
  const nextSteps = files && [
    `rerun: trimast try --plan ${shellQuote(files.plan)} -- ${command.map(shellQuote).join(" ")}`,
    `look:  trimast replay ${shellQuote(files.recording)}      output: ${files.log}`,
  ];
  const lines = [...findingLines(result, DIFFERENCES_SHOWN), ...(nextSteps ?? []).map((line) => paint(style, "dim", line))];
  return [(verdict === "failed" ? bad : warn)(style, head), ...lines.map((line) => `      ${line}`)].join("\n");
}

/** A plan is cut short if it failed once and testing stopped before a second run could confirm that. */
const countCompletedPlans = ({ results }: TryReport): number => results.filter(({ isCutShort }) => !isCutShort).length;
const isPartial = (report: TryReport): boolean => countCompletedPlans(report) < report.allPlans;
function partialRunText(report: TryReport): string {
  const completed = countCompletedPlans(report);
  return `partial run: ${completed} of ${pluralize(report.allPlans, "plan")} played (${Math.floor((100 * completed) / report.allPlans)} %)`;
}
/** Estimates the time for this many plans from those run so far. Returns undefined before the first has ended. */
function estimateMs({ results, jobs }: Pick<TryReport, "results" | "jobs">, plans: number): number | undefined {
  const totalMs = results.reduce((sum, { tookMs }) => sum + tookMs, 0);
  return results.length === 0 ? undefined : Math.round(((totalMs / results.length) * plans) / jobs);
}
function partialLines(style: Style, report: TryReport): readonly string[] {
  const stopped = report.stopped.map(({ number, plan, log }) => `      plan ${number} was stopped: ${plan.text}      output: ${log}`);
  const allMs = estimateMs(report, report.allPlans);
  const estimate = allMs === undefined ? "" : `; all would take about ${formatAge(allMs)} with ${pluralize(report.jobs, "job")}`;
  return isPartial(report) ? [warn(style, `${partialRunText(report)}${estimate}`), ...stopped] : [];
}

/** Supplies the subject of a summary line such as "the failure of plan 3 also occurred in 2 more plans". */
const DUPLICATE_LABELS: Partial<Record<PlanResult["verdict"], string>> = {
  failed: "the failure",
  late: "the late recovery",
  "another trace": "the different sequence of changes",
  unconfirmed: "the unconfirmed failure",
};

function duplicateLines(style: Style, { results }: TryReport): readonly string[] {
  return results.flatMap(({ number, verdict }) => {
    const duplicates = results.filter(({ sameAs }) => sameAs === number).map((one) => `${one.number} (${one.plan.kind})`);
    const otherPlans = `${pluralize(duplicates.length, "more plan")}: ${duplicates.join(", ")}`;
    const text = `${DUPLICATE_LABELS[verdict]} of plan ${number} also occurred in ${otherPlans}`;
    return duplicates.length === 0 || DUPLICATE_LABELS[verdict] === undefined ? [] : [(verdict === "failed" ? bad : warn)(style, text)];
  });
}

/** Returns the races from the runs without faults and from the plans, with each field only once. */
function collectRaces(report: TryReport): readonly Race[] {
  const racesFromPlans = withVerdict(report, "race")
    .flatMap(({ outcome }) => ("finding" in outcome ? outcome.finding.differences : []))
    .map(({ object, path, expected, actual }) => ({ object, path, values: [expected, actual].sort() }));
  return [...new Map([...racesFromPlans, ...report.reference.races].map((race) => [`${race.object} ${race.path}`, race])).values()];
}
function raceLines(style: Style, report: TryReport): readonly string[] {
  const races = collectRaces(report);
  const formatRace = ({ object, path, values }: Race): string =>
    warn(style, `a race in the program: ${object} ${path} ends as ${values.map(truncate).join(" or ")}, even without faults`);
  const more = races.length > FIELDS_SHOWN ? [`      and ${races.length - FIELDS_SHOWN} more; use -o json to see all`] : [];
  return [...races.slice(0, FIELDS_SHOWN).map(formatRace), ...more];
}

/** Returns the hints below the summary. */
function noteLines(report: TryReport): readonly string[] {
  const { scenario, findingsFile, unusedAccepted } = report;
  const outside = `effects outside the cluster${scenario.check === undefined ? "" : " that --check does not cover"}`;
  return [
    ...(withVerdict(report, "failed").length > 0
      ? [`to accept a known failure, copy its lines from ${findingsFile} to a file for --accept`]
      : []),
    ...(report.hasDeadline && withVerdict(report, "failed").some(mightRecoverWithMoreTime)
      ? [
          "the recovery timeout was a hard deadline; without --patience and --plan, the program gets another " +
            `${formatShortDuration(EXTENDED_WAIT_MS)}, and a recovery in that time counts as late instead of failed`,
        ]
      : []),
    ...(isPartial(report) ? [] : unusedAccepted.map((line) => `listed in --accept, but did not occur: ${line}`)),
    `not tested: ${outside}${scenario.nodes > 0 ? ", and the behavior of pods, because simulated nodes run no containers" : ""}`,
  ];
}

const SUMMARY_LABELS: Readonly<Record<string, string>> = { "another trace": "with another trace", race: "with a race" };
export function summaryText(style: Style, report: TryReport): string {
  const { results, plans, tookMs } = report;
  const [failed, passed] = [withVerdict(report, "failed").length, withVerdict(report, "passed").length];
  const others = (["late", "another trace", "race", "accepted", "not reached", "inconclusive", "unconfirmed"] as const).map(
    (verdict) => [withVerdict(report, verdict).length, verdict] as const,
  );
  const otherCounts = [...others, [plans - results.length, "not played"] as const]
    .filter(([n]) => n > 0)
    .map(([n, label]) => `${n} ${SUMMARY_LABELS[label] ?? label}`);
  const tail = `${otherCounts.length > 0 ? ` (${otherCounts.join(", ")})` : ""}, in ${Math.round(tookMs / 1_000)} s`;
  const head =
    failed > 0
      ? bad(style, `${failed} of ${pluralize(plans, "plan")} failed${tail}`)
      : (passed > 0 && !isPartial(report) ? ok : warn)(style, `${passed} of ${pluralize(plans, "plan")} passed${tail}`);
  const notes = noteLines(report).map((line) => `    ${paint(style, "dim", line)}`);
  return [...partialLines(style, report), ...raceLines(style, report), ...duplicateLines(style, report), head, ...notes].join("\n");
}

function medianMs(results: readonly PlanResult[]): number | undefined {
  const times = results.map(({ tookMs }) => tookMs).sort((a, b) => a - b);
  return times[Math.floor(times.length / 2)];
}

/** `limitMs` is the remainder of the time limit. */
export function progressText(report: Pick<TryReport, "results" | "plans" | "jobs">, limitMs: number): string {
  const leftMs = estimateMs(report, report.plans - report.results.length);
  const limit = leftMs !== undefined && limitMs < leftMs ? `, but the time limit expires in ${formatAge(Math.max(0, limitMs))}` : "";
  const left = leftMs === undefined ? "" : `, about ${formatAge(leftMs)} left${limit}`;
  return `  ${report.results.length} of ${pluralize(report.plans, "plan")} played, ${withVerdict(report, "failed").length} failed${left}`;
}

/** The shape of `try -o json`, which scripts depend on. */
export function reportJson(report: TryReport) {
  const { results, plans, tookMs, reference: baseline } = report;
  const [failed, passed] = [withVerdict(report, "failed").length, withVerdict(report, "passed").length];
  const [accepted, late, traces] = [withVerdict(report, "accepted"), withVerdict(report, "late"), withVerdict(report, "another trace")];
  const hasNonFailingPlan = passed + accepted.length + late.length + traces.length > 0;
  const verdictWithoutFailures = hasNonFailingPlan ? "passed" : "none";
  return {
    verdict: failed > 0 ? "failed" : verdictWithoutFailures,
    partial: isPartial(report),
    reference: { ...summarizeBaseline(baseline), fromFile: report.isReferenceCached },
    plans,
    allPlans: report.allPlans,
    stopped: report.stopped.map(({ number, plan, log }) => ({ number, fault: plan.kind, plan: plan.text, log })),
    played: results.length,
    passed,
    failed,
    accepted: accepted.length,
    late: late.length,
    anotherTrace: traces.length,
    races: collectRaces(report),
    denied: report.denied,
    tookMs: Math.round(tookMs),
    medianPlanMs: medianMs(results) ?? null,
    allPlansMs: estimateMs(report, report.allPlans) ?? null,
    results: results.map(({ number, plan, verdict, outcome, tookMs: ms, files, sameAs }) => {
      const { kind: _, ...details } = outcome;
      return {
        number,
        fault: plan.kind,
        plan: plan.text,
        verdict,
        tookMs: ms,
        ...details,
        ...(files && { files }),
        ...(sameAs && { sameAs }),
      };
    }),
  };
}

/** XML 1.0 (section 2.2) cannot represent most control characters, U+FFFE and U+FFFF. */
const isXmlCharacter = (c: string): boolean => (c >= " " || c === "\n" || c === "\t") && c !== "\uFFFE" && c !== "\uFFFF";
function escapeCharacter(c: string): string {
  if ('<>&"'.includes(c)) return `&#${c.charCodeAt(0)};`;
  return isXmlCharacter(c) ? c : "\uFFFD";
}
const escapeXml = (text: string): string => [...text].map(escapeCharacter).join("");
const seconds = (ms: number): string => (ms / 1_000).toFixed(3);

const isNonFailing = ({ verdict }: PlanResult): boolean => verdict === "passed" || verdict === "late" || verdict === "another trace";

/** Each plan that was run becomes a test case. A plan without a verdict is marked as skipped. */
export function junitText(report: TryReport): string {
  const { results, command, tookMs } = report;
  const cases = results.map((result) => {
    const { number, plan, verdict, outcome, files } = result;
    const lines = [...findingLines(result, Number.POSITIVE_INFINITY), ...(files ? [`trimast try --plan ${shellQuote(files.plan)}`] : [])];
    const failure = `<failure type="${outcome.kind === "failed" ? outcome.finding.kind : ""}" message="${escapeXml(lines[0] ?? "")}">${escapeXml(lines.join("\n"))}</failure>`;
    const note = `<system-out>${escapeXml([verdict, ...lines].join("\n"))}</system-out>`;
    const skipped = `<skipped message="${escapeXml([verdict, lines[0]].filter(Boolean).join(": "))}"/>`;
    let inner = isNonFailing(result) ? note : skipped;
    if (verdict === "failed") inner = failure;
    if (verdict === "passed") inner = "";
    return `    <testcase classname="${plan.kind}" name="${escapeXml(`plan ${number}: ${plan.text}`)}" time="${seconds(result.tookMs)}">${inner}</testcase>`;
  });
  const failures = withVerdict(report, "failed").length;
  const skipped = results.length - failures - results.filter(isNonFailing).length;
  return junitSuite(
    command,
    `tests="${results.length}" failures="${failures}" errors="0" skipped="${skipped}" time="${seconds(tookMs)}"`,
    isPartial(report) ? [...cases, `    <system-out>${partialRunText(report)}</system-out>`] : cases,
  );
}

/** Formats an error that aborted `trimast try`, so that a CI server shows the reason instead of an earlier run's results. */
export function junitErrorText(command: readonly string[], message: string): string {
  const error = `<error message="${escapeXml(message.split("\n")[0] ?? "")}">${escapeXml(message)}</error>`;
  return junitSuite(command, 'tests="1" failures="0" errors="1" skipped="0"', [
    `    <testcase classname="reference" name="runs without faults">${error}</testcase>`,
  ]);
}

const junitSuite = (command: readonly string[], counts: string, cases: readonly string[]): string =>
  [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites ${counts}>`,
    `  <testsuite name="${escapeXml(`trimast try: ${command.join(" ")}`)}" ${counts}>`,
    ...cases,
    "  </testsuite>",
    "</testsuites>\n",
  ].join("\n");
