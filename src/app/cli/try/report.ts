import { type Difference, type Reference, watchesOf, workOf } from "../../../faults/search/index.js";
import type { PlanResult, Scenario, StoppedPlan } from "../../try/index.js";
import { quoted } from "../hints.js";
import { age } from "../printers.js";
import { bad, ok, paint, type Style, warn } from "../style.js";

export interface TryReport {
  readonly command: readonly string[];
  readonly scenario: Scenario;
  readonly reference: Reference;
  /** The reference came from the plan's file. */
  readonly isCarried: boolean;
  /** Requests of the program that RBAC has denied, in any run. */
  readonly denied: readonly string[];
  readonly alarmsFile: string;
  /** Lines of the file of accepted alarms that no plan has raised. */
  readonly unusedAccepted: readonly string[];
  /** Also those that were not played. */
  readonly plans: number;
  /** Also those that flags have left out. */
  readonly allPlans: number;
  readonly stopped: readonly StoppedPlan[];
  readonly results: readonly PlanResult[];
  readonly tookMs: number;
}

/** Of a failed plan, on the screen. `-o json` has more. */
const DIFFERENCES_SHOWN = 3;
const MASKS_SHOWN = 10;
const VALUE_CHARS_MAX = 100;

const count = (n: number, one: string, many = `${one}s`): string => `${n} ${n === 1 ? one : many}`;
const withVerdict = ({ results }: Pick<TryReport, "results">, verdict: PlanResult["verdict"]) =>
  results.filter((result) => result.verdict === verdict);

function referenceFacts(reference: Reference) {
  const { runs, locks, masked } = reference;
  const writes = workOf(
    (runs[0] ?? []).flatMap(({ events }) => events),
    locks,
  ).length;
  return { runs: runs.length, writes, watches: watchesOf(reference).length, maskedFields: masked.length, masked };
}

export const CARRIED_LINE = `  compared with the runs without faults in the plan's file; remove its "reference" to learn them again`;

export function referenceLine(style: Style, reference: Reference): string {
  const { runs, writes, watches, maskedFields } = referenceFacts(reference);
  const masked =
    maskedFields === 0
      ? ""
      : `; ${count(maskedFields, "field differs", "fields differ")} between them, and ${maskedFields === 1 ? "is" : "are"} not compared`;
  const head = ok(style, `${runs} runs without faults agree: ${count(writes, "write")}, ${count(watches, "watch", "watches")}${masked}`);
  const names = [...reference.masked.slice(0, MASKS_SHOWN), ...(maskedFields > MASKS_SHOWN ? ["... -o json has all"] : [])];
  return [head, ...names.map((name) => `    ${paint(style, "dim", name)}`)].join("\n");
}

function differenceLines({ object, path, expected, actual }: Difference): readonly string[] {
  const short = (value: string): string =>
    (value.length > VALUE_CHARS_MAX ? `${value.slice(0, VALUE_CHARS_MAX)}...` : value).replaceAll("\n", "\\n");
  const place = `${object}  ${path === "" ? "" : `${path}: `}`;
  return [`without faults  ${place}${short(expected)}`, `with the fault  ${place}${short(actual)}`];
}

/** What went wrong, without the plan's own line. */
function findingLines({ outcome }: PlanResult, shown: number): readonly string[] {
  if (outcome.kind !== "failed") return outcome.kind === "inconclusive" ? [outcome.why] : [];
  const { text, differences } = outcome.finding;
  const more = differences.length > shown ? [`and ${count(differences.length - shown, "more difference")}`] : [];
  return [...text.split("\n"), ...differences.slice(0, shown).flatMap(differenceLines), ...more];
}

/** Undefined for a plan that needs no word. */
export function resultText(style: Style, result: PlanResult, { command, plans }: Pick<TryReport, "command" | "plans">): string | undefined {
  const { number, plan, verdict, files } = result;
  if (verdict === "passed" || verdict === "not reached" || verdict === "accepted" || result.sameAs !== undefined) return undefined;
  const head = `plan ${number} of ${plans}: ${plan.text}`;
  const again = result.isCutShort ? "the search ended before that was confirmed" : "not when it was played again";
  const note = verdict === "unconfirmed" ? `failed once, and ${again}` : "no verdict";
  const next = files && [
    `again: trimast try --plan ${quoted(files.plan)} -- ${command.map(quoted).join(" ")}`,
    `look:  trimast replay ${quoted(files.recording)}      output: ${files.log}`,
  ];
  const lines = [...findingLines(result, DIFFERENCES_SHOWN), ...(next ?? []).map((line) => paint(style, "dim", line))];
  return [verdict === "failed" ? bad(style, head) : warn(style, `${head}: ${note}`), ...lines.map((line) => `      ${line}`)].join("\n");
}

const playedToEnd = ({ results }: TryReport): number => results.filter(({ isCutShort }) => !isCutShort).length;
const isPartial = (report: TryReport): boolean => playedToEnd(report) < report.allPlans;
function shareText(report: TryReport): string {
  const played = playedToEnd(report);
  return `partial run: ${played} of ${count(report.allPlans, "plan")} played (${Math.floor((100 * played) / report.allPlans)} %)`;
}
function partialLines(style: Style, report: TryReport): readonly string[] {
  const stopped = report.stopped.map(({ number, plan, log }) => `      plan ${number} was stopped: ${plan.text}      output: ${log}`);
  return isPartial(report) ? [warn(style, shareText(report)), ...stopped] : [];
}

function repeatLines(style: Style, { results }: TryReport): readonly string[] {
  return results.flatMap(({ number }) => {
    const repeats = results.filter(({ sameAs }) => sameAs === number).map((one) => `${one.number} (${one.plan.kind})`);
    return repeats.length === 0
      ? []
      : [bad(style, `the alarm of plan ${number} came in ${count(repeats.length, "more plan")}: ${repeats.join(", ")}`)];
  });
}

function noteLines(report: TryReport): readonly string[] {
  const { scenario, alarmsFile, unusedAccepted } = report;
  const outside = `effects outside the cluster${scenario.check === undefined ? "" : " that --check does not test"}`;
  return [
    ...(withVerdict(report, "failed").length > 0 ? [`to accept an alarm, copy its lines from ${alarmsFile} to a file for --accept`] : []),
    ...(isPartial(report) ? [] : unusedAccepted.map((line) => `accepted, but not raised: ${line}`)),
    `not seen: ${outside}${scenario.nodes > 0 ? ", and what pods would do: hollow nodes run nothing" : ""}`,
  ];
}

export function summaryText(style: Style, report: TryReport): string {
  const { results, plans, tookMs } = report;
  const [failed, passed] = [withVerdict(report, "failed").length, withVerdict(report, "passed").length];
  const others = (["accepted", "not reached", "inconclusive", "unconfirmed"] as const).map(
    (verdict) => [withVerdict(report, verdict).length, verdict] as const,
  );
  const rest = [...others, [plans - results.length, "not played"] as const].filter(([n]) => n > 0).map(([n, what]) => `${n} ${what}`);
  const tail = `${rest.length > 0 ? ` (${rest.join(", ")})` : ""}, in ${Math.round(tookMs / 1_000)} s`;
  const head =
    failed > 0
      ? bad(style, `${failed} of ${count(plans, "plan")} failed${tail}`)
      : (passed > 0 && !isPartial(report) ? ok : warn)(style, `${passed} of ${count(plans, "plan")} passed${tail}`);
  const notes = noteLines(report).map((line) => `    ${paint(style, "dim", line)}`);
  return [...partialLines(style, report), ...repeatLines(style, report), head, ...notes].join("\n");
}

function medianMs(results: readonly PlanResult[]): number | undefined {
  const times = results.map(({ tookMs }) => tookMs).sort((a, b) => a - b);
  return times[Math.floor(times.length / 2)];
}

/** `limitMs`: what is left of the time limit. */
export function progressText(
  report: Pick<TryReport, "results" | "plans">,
  { jobs, limitMs }: { readonly jobs: number; readonly limitMs: number },
): string {
  const leftMs = Math.max(0, Math.min(limitMs, ((medianMs(report.results) ?? 0) * (report.plans - report.results.length)) / jobs));
  const left = report.results.length === 0 ? "" : `, about ${age(leftMs)} left`;
  return `  ${report.results.length} of ${count(report.plans, "plan")} played, ${withVerdict(report, "failed").length} failed${left}`;
}

/** The shape of `try -o json`, which scripts depend on. */
export function reportJson(report: TryReport) {
  const { results, plans, tookMs, reference } = report;
  const [failed, passed] = [withVerdict(report, "failed").length, withVerdict(report, "passed").length];
  const accepted = withVerdict(report, "accepted").length;
  return {
    verdict: failed > 0 ? "failed" : passed + accepted > 0 ? "passed" : "none",
    partial: isPartial(report),
    reference: { ...referenceFacts(reference), fromFile: report.isCarried },
    plans,
    allPlans: report.allPlans,
    stopped: report.stopped.map(({ number, plan, log }) => ({ number, fault: plan.kind, plan: plan.text, log })),
    played: results.length,
    passed,
    failed,
    accepted,
    denied: report.denied,
    tookMs: Math.round(tookMs),
    medianPlanMs: medianMs(results) ?? null,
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

/** XML 1.0, 2.2: it has no way to write most control characters, U+FFFE and U+FFFF. */
const isXmlCharacter = (c: string): boolean => (c >= " " || c === "\n" || c === "\t") && c !== "\uFFFE" && c !== "\uFFFF";
const xml = (text: string): string =>
  [...text].map((c) => ('<>&"'.includes(c) ? `&#${c.charCodeAt(0)};` : isXmlCharacter(c) ? c : "\uFFFD")).join("");
const seconds = (ms: number): string => (ms / 1_000).toFixed(3);

/** A test case for each plan that was played. One without a verdict is skipped. */
export function junitText(report: TryReport): string {
  const { results, command, tookMs } = report;
  const cases = results.map((result) => {
    const { number, plan, verdict, outcome, files } = result;
    const lines = [...findingLines(result, Number.POSITIVE_INFINITY), ...(files ? [`trimast try --plan ${quoted(files.plan)}`] : [])];
    const failure = `<failure type="${outcome.kind === "failed" ? outcome.finding.kind : ""}" message="${xml(lines[0] ?? "")}">${xml(lines.join("\n"))}</failure>`;
    const inner =
      verdict === "failed"
        ? failure
        : verdict === "passed"
          ? ""
          : `<skipped message="${xml([verdict, lines[0]].filter(Boolean).join(": "))}"/>`;
    return `    <testcase classname="${plan.kind}" name="${xml(`plan ${number}: ${plan.text}`)}" time="${seconds(result.tookMs)}">${inner}</testcase>`;
  });
  const failures = withVerdict(report, "failed").length;
  const skipped = results.length - failures - withVerdict(report, "passed").length;
  return junitSuite(
    command,
    `tests="${results.length}" failures="${failures}" errors="0" skipped="${skipped}" time="${seconds(tookMs)}"`,
    isPartial(report) ? [...cases, `    <system-out>${shareText(report)}</system-out>`] : cases,
  );
}

/** So that a build server shows why, and no report of an earlier run stays. */
export function junitOfNoVerdict(command: readonly string[], message: string): string {
  const error = `<error message="${xml(message.split("\n")[0] ?? "")}">${xml(message)}</error>`;
  return junitSuite(command, 'tests="1" failures="0" errors="1" skipped="0"', [
    `    <testcase classname="reference" name="runs without faults">${error}</testcase>`,
  ]);
}

const junitSuite = (command: readonly string[], counts: string, cases: readonly string[]): string =>
  [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites ${counts}>`,
    `  <testsuite name="${xml(`trimast try: ${command.join(" ")}`)}" ${counts}>`,
    ...cases,
    "  </testsuite>",
    "</testsuites>\n",
  ].join("\n");
