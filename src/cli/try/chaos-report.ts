import { formatShortDuration } from "../../faults/table/index.js";
import { type ChaosReport, gapDurationMs, type WatchFinding } from "../../testing/chaos/index.js";
import { bad, ok, type Style, table, warn } from "../style.js";

// Formats the report of `trimast run --chaos`, which injects faults into the masters while the user's command runs. The
// report lists the faults, the errors and outages that the command saw, its API misuse (`conduct`), and any acknowledged
// write that was lost.

const FINDINGS_SHOWN = 30;
const NONE = "-";

const pluralize = (count: number, one: string, many = `${one}s`): string => `${count} ${count === 1 ? one : many}`;
const formatSpan = (fromMs: number, toMs: number): string =>
  Number.isFinite(toMs) ? formatShortDuration(Math.max(0, toMs - fromMs)) : "unknown";

/** Returns whether `--strict` fails the run. If the masters' request logs (journals) are incomplete, no violation can be proven. */
export function hasBrokenRule({ client: { conduct, watches }, journalProblem }: ChaosReport): boolean {
  // `skipped` counts the watches that missed events when they resumed, and `deaf` those that were never reopened.
  return journalProblem === undefined && conduct.length + watches.verdicts.skipped + watches.verdicts.deaf > 0;
}

export function formatChaosReport(style: Style, report: ChaosReport): string {
  const masterProblems = report.troubles.map((text) => warn(style, text));
  return [...faultLines(style, report), ...masterProblems, ...clientLines(style, report), ...lossLines(style, report)].join("\n");
}

function faultLines(style: Style, report: ChaosReport): readonly string[] {
  const { faults, seed, startMs, endMs } = report;
  if (faults.length === 0) return [warn(style, `no fault was injected: the command exited after ${formatSpan(startMs, endMs)}`)];
  const rows = faults.map((fault, i) => [
    new Date(fault.startMs).toISOString().slice(11, -1),
    `+${formatSpan(startMs, fault.startMs)}`,
    fault.name,
    fault.who.join(",") || "unknown",
    formatSpan(fault.startMs, fault.endMs),
    formatSpan(fault.endMs, fault.healedMs),
    ...clientCells(report, i),
  ]);
  return [
    table([["UTC", "AT", "FAULT", "MASTERS", "FOR", "RECOVERY", "REQUEST GAP", "WATCH GAP", "WATCHES RESUMED"], ...rows], "    "),
    ok(
      style,
      `${pluralize(faults.length, "fault")} in ${formatSpan(startMs, endMs)}; --chaos ${seed} repeats the faults, not their interleaving with requests`,
    ),
  ];
}

/** Returns one fault's last three columns. A gap is the time for which the command got no response, or no watch event. */
function clientCells({ client: { requestGaps, watches }, faults, journalProblem }: ChaosReport, index: number): readonly string[] {
  if (journalProblem !== undefined) return ["unknown", "unknown", "unknown"];
  const fault = faults[index];
  const [requestGap, watchGapMs] = [fault && requestGaps.get(fault), watches.gapsMs.get(index)];
  const { ended = 0, resumed = 0, resumedAfterMs = 0 } = watches.byFault.get(index) ?? {};
  return [
    requestGap === undefined ? NONE : formatShortDuration(gapDurationMs(requestGap)),
    watchGapMs === undefined ? NONE : formatShortDuration(watchGapMs),
    ended === 0 ? NONE : `${resumed} of ${ended}${resumed > 0 ? ` after ${formatShortDuration(resumedAfterMs)}` : ""}`,
  ];
}

function clientLines(style: Style, report: ChaosReport): readonly string[] {
  const { requests, serverErrors, failedWrites, conduct, watches } = report.client;
  if (report.journalProblem !== undefined) return [warn(style, "the command's gaps, its watches and its conduct are unknown")];
  if (requests === 0)
    return [
      warn(style, 'no request of the command was seen: it must use KUBECONFIG or ETCD_ENDPOINTS (etcdctl --endpoints "$ETCD_ENDPOINTS")'),
    ];
  const errors = `${serverErrors} answered with a server error${serverErrors > 0 ? ` (${pluralize(failedWrites, "write")})` : ""}`;
  const isClean = !hasBrokenRule(report) && watches.isComplete && watches.verdicts["not judged"] === 0;
  return [
    (serverErrors < requests ? ok : warn)(style, `${pluralize(requests, "request")}, ${errors}`),
    ...silenceLines(style, report),
    ...watchLines(style, report),
    ...conduct.map(({ user, text, count }) => bad(style, `conduct: ${user} ${text}${count > 1 ? ` (${count} times)` : ""}`)),
    ...(isClean ? [ok(style, "conduct: no broken rule was seen")] : []),
  ];
}

/**
 * Warns about faults that came after the command's last response, because it may have hung. The last fault is left out
 * if it was still active when the command ended.
 */
function silenceLines(style: Style, { client: { lastServedMs }, faults, startMs, endMs }: ChaosReport): readonly string[] {
  const untested = faults.filter((fault) => fault.startMs > lastServedMs && fault.healedMs < endMs).length;
  const text = `the command got no response and no event after +${formatSpan(startMs, lastServedMs)}, so ${pluralize(untested, "fault")} did not test it`;
  return untested === 0 ? [] : [warn(style, text)];
}

function watchLines(style: Style, report: ChaosReport): readonly string[] {
  const { opened, verdicts, findings, isComplete } = report.client.watches;
  const ended = Object.values(verdicts).reduce((sum, count) => sum + count, 0);
  const interrupted = isComplete ? [] : [warn(style, "watches: the last resumptions were not judged, because the check was interrupted")];
  if (opened === 0) return [];
  if (ended === 0) return isComplete ? [warn(style, "watches: no fault ended one, so no resumption was judged")] : interrupted;
  // A `repeated` watch received some events twice, which is harmless. "would skip" is an unsafe resumption that happened
  // to miss no event.
  const parts = [
    [verdicts.fine + verdicts.repeated, "resumed without a skip"],
    [verdicts.skipped, "resumed with skipped events"],
    [verdicts.deaf, "never came back"],
    [verdicts["would skip"], "resumed in a way that can skip events"],
    [verdicts["not judged"], "not judged"],
  ] as const;
  const counts = parts.filter(([count]) => count > 0).map(([count, label]) => `${count} ${label}`);
  const allResumedSafely = verdicts.fine + verdicts.repeated === ended && isComplete;
  let mark = allResumedSafely ? ok : warn;
  if (verdicts.skipped + verdicts.deaf > 0) mark = bad;
  const shown = findings.toSorted((a, b) => rankFinding(a) - rankFinding(b)).slice(0, FINDINGS_SHOWN);
  return [
    mark(style, `watches: faults ended ${ended}; ${counts.join(", ")}`),
    ...shown.map((finding) => `      ${formatFinding(finding, report)}`),
    ...(findings.length > shown.length ? [`      and ${findings.length - shown.length} more`] : []),
    ...interrupted,
  ];
}

/** If there are too many findings, harmless repetitions must not hide those that may mean lost events. */
const RANKS = { skipped: 0, deaf: 0, "would skip": 1, "not judged": 2, repeated: 3, fine: 4 } as const;
const rankFinding = ({ first: { verdict } }: WatchFinding): number => RANKS[verdict.kind];

function formatFinding(
  { first: { watch, verdict, fault, endedMs }, times, events }: WatchFinding,
  { faults, startMs }: ChaosReport,
): string {
  const subject = `${watch.user}, watch of ${watch.resource}${watch.selection && ` (${watch.selection})`}`;
  const { name = "a master's death", startMs: faultMs = endedMs } = faults[fault ?? -1] ?? {};
  const cause = `"${name}" at +${formatSpan(startMs, faultMs)}`;
  const [resumptions, eventsText] = [pluralize(times, "resumption"), pluralize(events, "event")];
  const first = "first" in verdict && verdict.first ? `${JSON.stringify(verdict.first.key)} at revision ${verdict.first.revision}` : "";
  switch (verdict.kind) {
    case "skipped":
      return `${subject}: skipped ${eventsText} in ${resumptions}; the first is ${first}, after ${cause}`;
    case "deaf":
      return `${subject}: deaf since ${cause}${times > 1 ? ` (${times} watches)` : ""}; the first event that it missed is ${first}`;
    case "repeated":
      return `${subject}: was sent ${eventsText} again in ${resumptions}`;
    case "not judged":
      return `${subject}: ${times} not judged: ${verdict.why}`;
    default:
      return `${subject}: would have skipped ${watch.side === "api" ? "deletions" : "events"} in ${resumptions} without a revision, but none happened meanwhile`;
  }
}

/** Formats the `audit`, which checks that every acknowledged write is in the masters' history. */
function lossLines(style: Style, { audit, client, journalProblem }: ChaosReport): readonly string[] {
  const unknown = [...(journalProblem === undefined ? [] : [journalProblem]), ...audit.unknown];
  if (audit.lost > 0) {
    const examples = audit.examples.map(({ side, resource, name, isGone, revision, master }) => {
      const target = side === "api" ? `${resource}/${name}` : `key ${JSON.stringify(name)}`;
      return `      the ${isGone ? "deletion" : "write"} of ${target} at revision ${revision} is not in the history of ${master}`;
    });
    return [bad(style, `at least ${pluralize(audit.lost, "acknowledged write")} lost`), ...examples];
  }
  if (unknown.length === 0 && client.writes === 0) return [warn(style, "no write was lost, but none of the command was seen")];
  if (unknown.length === 0) return [ok(style, `0 of ${pluralize(client.writes, "acknowledged write")} lost`)];
  return [warn(style, "whether an acknowledged write was lost is unknown; no loss was seen"), ...unknown.map((why) => `      ${why}`)];
}
