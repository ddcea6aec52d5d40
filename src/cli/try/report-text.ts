import { type Baseline, type Race, STARTUP_STEP } from "../../faults/search/index.ts";
import { formatShortDuration } from "../../faults/table/index.ts";
import { toOneLine } from "../../lib/base/index.ts";
import { pluralize } from "../../lib/base/words/index.ts";
import { EXTENDED_WAIT_MS } from "../../testing/try/index.ts";
import type { PlanResult } from "../../testing/try/types.ts";
import { addNpxIfNeeded, shellQuote } from "../hints.ts";
import { formatAge } from "../printers.ts";
import { bad, ok, paint, type Style, warn } from "../style.ts";
import { estimateMs, type Pace } from "./estimate.ts";
import {
  collectRaces,
  countVerdict,
  findingLines,
  isPartial,
  listOpenAlarms,
  partialRunText,
  summarizeBaseline,
  type TryReport,
  truncate,
  withVerdict,
} from "./report.ts";

// Formats the terminal output of `trimast try`, which tests a controller. It records a baseline from runs without faults, and then
// repeats the test for each plan of faults. The output has a line for the baseline, a block for each notable plan, and a summary.

/** The screen shows this many differences of a failed plan. `-o json` has more. */
const DIFFERENCES_SHOWN = 3;
const FIELDS_SHOWN = 10;
const CREATIONS_SHOWN = 5;

export const SAVED_BASELINE_LINE = "  a run without faults agrees with the baseline in the plan file";

export function baselineLine(style: Style, baseline: Baseline): string {
  const { runs, writes, watches, maskedFields } = summarizeBaseline(baseline);
  const differingFields = pluralize(maskedFields, "field differs", "fields differ");
  const maskedNote = maskedFields === 0 ? "" : `; ${differingFields} between them, and ${maskedFields === 1 ? "is" : "are"} not compared`;
  const activity = `${pluralize(writes, "write")}, ${pluralize(watches, "watch", "watches")}`;
  const head = ok(style, `${runs} runs without faults agree: ${activity}${maskedNote}`);
  const names = [...baseline.masked.slice(0, FIELDS_SHOWN), ...(maskedFields > FIELDS_SHOWN ? ["... use -o json to see all"] : [])];
  return [head, ...names.map((name) => `    ${paint(style, "dim", toOneLine(name))}`)].join("\n");
}

/** Shows what the controller created without faults, so that the user notices steps that do not make it work. */
export function creationLines(style: Style, idsByStep: readonly (readonly string[])[]): string {
  const lines = idsByStep.map((ids, step) => {
    const more = ids.length > CREATIONS_SHOWN ? ` and ${ids.length - CREATIONS_SHOWN} more` : "";
    const created = ids.slice(0, CREATIONS_SHOWN).map(truncate).join(", ") || "nothing";
    return `${step === STARTUP_STEP ? "at its start" : `in step ${step}`} it created ${created}${more}`;
  });
  return lines.map((line) => `    ${paint(style, "dim", line)}`).join("\n");
}

export function progressText(report: Pick<TryReport, "results" | "selectedPlanCount">, pace: Pace, limitLeftMs: number): string {
  const leftMs = estimateMs(pace, pace.selectedPlanCount - pace.finishedCount - pace.longWaitsLeftMs.length);
  const limit =
    leftMs !== undefined && limitLeftMs < leftMs ? `, but the time limit expires in ${formatAge(Math.max(0, limitLeftMs))}` : "";
  const left = leftMs === undefined ? "" : `, about ${formatAge(leftMs)} left${limit}`;
  const plans = pluralize(report.selectedPlanCount, "plan");
  return `  ${report.results.length} of ${plans} played, ${countVerdict(report, "failed")} failed${left}`;
}

// ---- One plan

/** Returns undefined for a plan that is only mentioned in the summary. */
export function resultText(
  style: Style,
  result: PlanResult,
  report: Pick<TryReport, "command" | "selectedPlanCount" | "hasDeadline">,
): string | undefined {
  const { number, plan, verdict, files } = result;
  const { command, selectedPlanCount } = report;
  const suffix = headingSuffix(result, report.hasDeadline);
  const isDuplicate = result.sameAs !== undefined;
  if (suffix === undefined || isDuplicate) return undefined;

  const head = `plan ${number} of ${selectedPlanCount}: ${toOneLine(plan.text)}${suffix}`;
  const nextSteps = files && [
    `rerun: ${addNpxIfNeeded("trimast try")} --plan ${shellQuote(files.plan)} -- ${command.map(shellQuote).join(" ")}`,
    `look:  ${addNpxIfNeeded("trimast replay")} ${shellQuote(files.recording)}      output: ${shellQuote(files.log)}`,
  ];
  const lines = [...findingLines(result, DIFFERENCES_SHOWN), ...(nextSteps ?? []).map((line) => paint(style, "dim", line))];
  return [(verdict === "failed" ? bad : warn)(style, head), ...lines.map((line) => `      ${line}`)].join("\n");
}

/** Returns undefined for the verdicts that get no heading. */
function headingSuffix(result: PlanResult, hasDeadline: boolean): string | undefined {
  const { verdict, outcome, isConfirmationInterrupted } = result;
  switch (verdict) {
    case "failed": {
      // With a hard deadline (--patience or --plan), the run did not wait to see whether the controller would recover late.
      const mayOnlyBeSlow = hasDeadline && mightRecoverWithMoreTime(result);
      return mayOnlyBeSlow ? "" : ": wrong behavior";
    }
    case "unconfirmed":
      if (isConfirmationInterrupted) return ": failed once, and testing stopped before a rerun could confirm it";
      return ": failed once, and a rerun did not confirm it";
    case "late":
      return outcome.kind === "late" ? `: late, recovered after ${Math.round(outcome.healedMs / 1_000)} s` : undefined;
    case "another trace":
      // The controller reached the right states, but through a different sequence of changes than in the baseline.
      return ": another trace";
    case "inconclusive":
      return ": no verdict";
    default:
      return undefined;
  }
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

// ---- The summary

export function summaryText(style: Style, report: TryReport): string {
  const notes = noteLines(report).map((line) => `    ${paint(style, "dim", line)}`);
  return [
    ...partialLines(style, report),
    ...raceLines(style, report),
    ...duplicateLines(style, report),
    totalsLine(style, report),
    ...notes,
  ].join("\n");
}

function totalsLine(style: Style, report: TryReport): string {
  const plans = pluralize(report.selectedPlanCount, "plan");
  const otherCounts = listOtherCounts(report);
  const tail = `${otherCounts.length > 0 ? ` (${otherCounts.join(", ")})` : ""}, in ${Math.round(report.tookMs / 1_000)} s`;

  const failed = countVerdict(report, "failed");
  if (failed > 0) return bad(style, `${failed} of ${plans} failed${tail}`);
  const openAlarms = listOpenAlarms(report).map(({ number }) => number);
  if (openAlarms.length > 0)
    return warn(style, `no verdict: testing stopped before it could confirm the failure of plan ${openAlarms.join(", ")}${tail}`);
  const passed = countVerdict(report, "passed");
  const format = passed > 0 && !isPartial(report) ? ok : warn;
  return format(style, `${passed} of ${plans} passed${tail}`);
}

const OTHER_VERDICTS = [
  "late", // The controller recovered, but only after the timeout.
  "another trace", // The states were right, but the sequence of changes differed from the baseline.
  "race", // A field differed from the baseline, but it also varies without faults.
  "accepted", // The failure is listed in the --accept file.
  "not reached", // The fault was never triggered.
  "inconclusive",
  "unconfirmed",
] as const;
const SUMMARY_LABELS: Readonly<Record<string, string>> = { "another trace": "with another trace", race: "with a race" };

/** Counts the plans that neither passed nor failed, as in ["2 late", "1 with a race"]. */
function listOtherCounts(report: TryReport): readonly string[] {
  const counts = OTHER_VERDICTS.map((verdict) => ({ count: countVerdict(report, verdict), label: SUMMARY_LABELS[verdict] ?? verdict }));
  counts.push({ count: report.selectedPlanCount - report.results.length, label: "not played" });
  return counts.filter(({ count }) => count > 0).map(({ count, label }) => `${count} ${label}`);
}

function partialLines(style: Style, report: TryReport): readonly string[] {
  const stopped = report.stoppedPlans.map(
    ({ number, plan, log }) => `      plan ${number} was stopped: ${toOneLine(plan.text)}      output: ${log}`,
  );
  const allMs = report.allPlansMs;
  const estimate = allMs === undefined ? "" : `; all would take about ${formatAge(allMs)} with ${pluralize(report.jobs, "job")}`;
  return isPartial(report) ? [warn(style, `${partialRunText(report)}${estimate}`), ...stopped] : [];
}

function raceLines(style: Style, report: TryReport): readonly string[] {
  const races = collectRaces(report);
  const formatRace = ({ object, path, values }: Race): string =>
    warn(
      style,
      `a race in the program: ${toOneLine(`${object} ${path}`)} ends as ${values.map(truncate).join(" or ")}, even without faults`,
    );
  const more = races.length > FIELDS_SHOWN ? [`      and ${races.length - FIELDS_SHOWN} more; use -o json to see all`] : [];
  return [...races.slice(0, FIELDS_SHOWN).map(formatRace), ...more];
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
    if (duplicates.length === 0 || DUPLICATE_LABELS[verdict] === undefined) return [];
    const otherPlans = `${pluralize(duplicates.length, "more plan")}: ${duplicates.join(", ")}`;
    const text = `${DUPLICATE_LABELS[verdict]} of plan ${number} also occurred in ${otherPlans}`;
    return [(verdict === "failed" ? bad : warn)(style, text)];
  });
}

/** Returns the hints below the summary. */
function noteLines(report: TryReport): readonly string[] {
  const { scenario, findingsFile, unusedAcceptLines } = report;
  const failures = withVerdict(report, "failed");
  const notes: string[] = [];
  if (failures.length > 0) notes.push(`to accept a known failure, copy its lines from ${findingsFile} to a file for --accept`);
  if (report.hasDeadline && failures.some(mightRecoverWithMoreTime))
    notes.push(
      "the recovery timeout was a hard deadline; without --patience and --plan, the program gets another " +
        `${formatShortDuration(EXTENDED_WAIT_MS)}, and a recovery in that time counts as late instead of failed`,
    );
  if (!isPartial(report)) for (const line of unusedAcceptLines) notes.push(`listed in --accept, but did not occur: ${line}`);

  const outside = `effects outside the cluster${scenario.check === undefined ? "" : " that --check does not cover"}`;
  const pods = scenario.nodes > 0 ? ", and the behavior of pods, because simulated nodes run no containers" : "";
  return [...notes, `not tested: ${outside}${pods}`];
}
