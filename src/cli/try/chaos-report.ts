import { formatShortDuration } from "../../faults/table/index.js";
import { type ChaosReport, gapDurationMs, type WatchFinding } from "../../testing/chaos/index.js";
import { bad, ok, type Style, table, warn } from "../style.js";

// Formats the report of `trimast run --chaos`, which injects faults into the masters (control-plane processes) while the user's command
// runs. The report lists the faults, the errors and outages that the command saw, and any acknowledged write that was lost. It also lists
// the command's misuses of the API, such as repeating a failed write without a backoff. The output shows these violations under "conduct".
//
// What the command did is known from the masters' request logs (journals). If those are incomplete, `journalProblem` says why.
//
// A "resumption" is the client's reaction to a watch that a fault terminated. Each one has a verdict:
// - "fine": the client resumed the watch correctly.
// - "repeated": the client received some events twice, which is harmless.
// - "skipped": the client missed events.
// - "would skip": the client resumed in a way that can miss events, but no event occurred in the meantime.
// - "deaf": the client never reopened the watch, although there were new events.
// - "not judged": the evidence is inconclusive.
// A `WatchFinding` groups similar resumptions whose verdict is not "fine".

const MAX_FINDINGS_SHOWN = 30;
const EMPTY_CELL = "-";

const pluralize = (count: number, one: string, many = `${one}s`): string => `${count} ${count === 1 ? one : many}`;
const formatSpan = (fromMs: number, toMs: number): string =>
  Number.isFinite(toMs) ? formatShortDuration(Math.max(0, toMs - fromMs)) : "unknown";

/**
 * Returns whether the command misused the API or missed watch events, which fails the run under `--strict`. Incomplete
 * journals cannot prove a violation.
 */
export function hasClientViolation({ client: { conduct: violations, watches }, journalProblem }: ChaosReport): boolean {
  return journalProblem === undefined && violations.length + watches.verdicts.skipped + watches.verdicts.deaf > 0;
}

export function formatChaosReport(style: Style, report: ChaosReport): string {
  // These are failures of masters that were not injected.
  const masterProblems = report.masterProblems.map((text) => warn(style, text));
  return [...faultLines(style, report), ...masterProblems, ...clientLines(style, report), ...lossLines(style, report)].join("\n");
}

/**
 * Formats a table with one row for each fault. AT is the time since the command started, and FOR is the fault's duration. RECOVERY is the
 * time from the removal of the fault (`endMs`) until all masters accepted writes again (`healedMs`). `fault.who` lists the affected
 * masters.
 */
function faultLines(style: Style, report: ChaosReport): readonly string[] {
  const { faults, seed, startMs, endMs } = report;
  if (faults.length === 0) return [warn(style, `no fault was injected: the command exited after ${formatSpan(startMs, endMs)}`)];
  const rows = faults.map((fault, i) => [
    new Date(fault.startMs).toISOString().slice(11, -1),
    `+${formatSpan(startMs, fault.startMs)}`,
    fault.name,
    fault.victims.join(",") || "unknown",
    formatSpan(fault.startMs, fault.endMs),
    formatSpan(fault.endMs, fault.healedMs),
    ...clientCells(report, i),
  ]);
  return [
    table([["UTC", "AT", "FAULT", "MASTERS", "FOR", "RECOVERY", "REQUEST GAP", "WATCH GAP", "WATCHES RESUMED"], ...rows], "    "),
    ok(
      style,
      `${pluralize(faults.length, "fault")} in ${formatSpan(startMs, endMs)}; --chaos ${seed} injects the same faults again, but their timing relative to requests may differ`,
    ),
  ];
}

/** Returns one fault's last three columns. A gap is the time for which the command got no response, or no watch event. */
function clientCells({ client: { requestGaps, watches }, faults, journalProblem }: ChaosReport, index: number): readonly string[] {
  if (journalProblem !== undefined) return ["unknown", "unknown", "unknown"];
  const fault = faults[index];
  const [requestGap, watchGapMs] = [fault && requestGaps.get(fault), watches.gapsMs.get(index)];
  // `ended` counts the watches that this fault terminated, and `resumed` counts those that the command reopened.
  const { ended = 0, resumed = 0, resumedAfterMs = 0 } = watches.byFault.get(index) ?? {};
  return [
    requestGap === undefined ? EMPTY_CELL : formatShortDuration(gapDurationMs(requestGap)),
    watchGapMs === undefined ? EMPTY_CELL : formatShortDuration(watchGapMs),
    ended === 0 ? EMPTY_CELL : `${resumed} of ${ended}${resumed > 0 ? ` after ${formatShortDuration(resumedAfterMs)}` : ""}`,
  ];
}

function clientLines(style: Style, report: ChaosReport): readonly string[] {
  const { requests, serverErrors, failedWrites, conduct: violations, watches } = report.client;
  if (report.journalProblem !== undefined)
    return [warn(style, "the request logs are incomplete, so the command's requests and watches could not be checked")];
  if (requests === 0)
    return [
      warn(
        style,
        'the cluster saw no requests from the command: it must use KUBECONFIG or ETCD_ENDPOINTS (etcdctl --endpoints "$ETCD_ENDPOINTS")',
      ),
    ];
  const errors = `${serverErrors} answered with a server error${serverErrors > 0 ? ` (${pluralize(failedWrites, "write")})` : ""}`;
  const isClean = !hasClientViolation(report) && watches.isComplete && watches.verdicts["not judged"] === 0;
  return [
    (serverErrors < requests ? ok : warn)(style, `${pluralize(requests, "request")}, ${errors}`),
    ...possibleHangLines(style, report),
    ...watchLines(style, report),
    ...violations.map(({ user, text, count }) => bad(style, `conduct: ${user} ${text}${count > 1 ? ` (${count} times)` : ""}`)),
    ...(isClean ? [ok(style, "conduct: no broken rule was seen")] : []),
  ];
}

/**
 * Warns about faults that came after the command's last response, because it may have hung. A fault is left out if the cluster
 * had not yet recovered from it when the command exited.
 */
function possibleHangLines(style: Style, { client: { lastServedMs }, faults, startMs, endMs }: ChaosReport): readonly string[] {
  const faultsAfterLastResponse = faults.filter((fault) => fault.startMs > lastServedMs && fault.healedMs < endMs).length;
  const since = `+${formatSpan(startMs, lastServedMs)}`;
  const laterFaults = pluralize(faultsAfterLastResponse, "later fault");
  const text = `the command got no response and no event after ${since}, so it was not tested against ${laterFaults}`;
  return faultsAfterLastResponse === 0 ? [] : [warn(style, text)];
}

function watchLines(style: Style, report: ChaosReport): readonly string[] {
  const { opened, verdicts, findings, isComplete } = report.client.watches;
  const terminatedCount = Object.values(verdicts).reduce((sum, count) => sum + count, 0);
  const interruptionWarning = isComplete
    ? []
    : [warn(style, "watches: the last resumptions were not judged, because the check was interrupted")];
  if (opened === 0) return [];
  if (terminatedCount === 0)
    return isComplete
      ? [warn(style, "watches: no watch was terminated by a fault, so there was no resumption to check")]
      : interruptionWarning;
  const parts = [
    [verdicts.fine + verdicts.repeated, "resumed without skipping events"],
    [verdicts.skipped, "resumed with skipped events"],
    [verdicts.deaf, "never reopened"],
    [verdicts["would skip"], "resumed in a way that can skip events"],
    [verdicts["not judged"], "not judged"],
  ] as const;
  const counts = parts.filter(([count]) => count > 0).map(([count, label]) => `${count} ${label}`);
  const allResumedSafely = verdicts.fine + verdicts.repeated === terminatedCount && isComplete;
  let formatHeadline = allResumedSafely ? ok : warn;
  if (verdicts.skipped + verdicts.deaf > 0) formatHeadline = bad;
  const shown = findings.toSorted((a, b) => rankFinding(a) - rankFinding(b)).slice(0, MAX_FINDINGS_SHOWN);
  return [
    formatHeadline(style, `watches: ${terminatedCount} terminated by faults; ${counts.join(", ")}`),
    ...shown.map((finding) => `      ${formatFinding(finding, report)}`),
    ...(findings.length > shown.length ? [`      and ${findings.length - shown.length} more`] : []),
    ...interruptionWarning,
  ];
}

/** Findings are shown in this order, so that the most serious ones remain if the list is truncated. */
const VERDICT_ORDER = { skipped: 0, deaf: 0, "would skip": 1, "not judged": 2, repeated: 3, fine: 4 } as const;
const rankFinding = ({ first: { verdict } }: WatchFinding): number => VERDICT_ORDER[verdict.kind];

/** Describes a finding by its first resumption. `times` is the number of its resumptions, and `events` counts the affected events. */
function formatFinding(
  { first: { watch, verdict, fault, endedMs }, times, events }: WatchFinding,
  { faults, startMs }: ChaosReport,
): string {
  const subject = `${watch.user}, watch of ${watch.resource}${watch.selection && ` (${watch.selection})`}`;
  // `fault` is an index into `faults`. It is undefined if the watch was terminated because its master failed outside of any injected fault.
  const { name = "master failure", startMs: faultMs = endedMs } = faults[fault ?? -1] ?? {};
  const cause = `"${name}" at +${formatSpan(startMs, faultMs)}`;
  const [resumptions, eventsText] = [pluralize(times, "resumption"), pluralize(events, "event")];
  const firstEvent =
    "first" in verdict && verdict.first ? `${JSON.stringify(verdict.first.key)} at revision ${verdict.first.revision}` : "";
  switch (verdict.kind) {
    case "skipped":
      return `${subject}: skipped ${eventsText} in ${resumptions}; the first is ${firstEvent}, after ${cause}`;
    case "deaf":
      return `${subject}: not reopened since ${cause}${times > 1 ? ` (${times} watches)` : ""}; the first event that it missed is ${firstEvent}`;
    case "repeated":
      return `${subject}: was sent ${eventsText} again in ${resumptions}`;
    case "not judged":
      return `${subject}: ${times} not judged: ${verdict.why}`;
    default:
      // The verdict is "would skip". A Kubernetes watch without a revision starts with the current objects, so it only misses deletions.
      return `${subject}: would have skipped ${watch.side === "api" ? "deletions" : "events"} in ${resumptions} without a start revision, but none occurred while it was disconnected`;
  }
}

/** Formats the `audit`, which checks that every acknowledged write is in the masters' history. */
function lossLines(style: Style, { audit, client, journalProblem }: ChaosReport): readonly string[] {
  // These are the reasons why a lost write may have gone unnoticed.
  const uncertainties = [...(journalProblem === undefined ? [] : [journalProblem]), ...audit.uncheckedReasons];
  if (audit.lost > 0) {
    const examples = audit.examples.map(({ side, resource, name, isGone: isDeletion, revision, master }) => {
      // `side` is "api" for a write through the Kubernetes API. Otherwise the write used the etcd API.
      const target = side === "api" ? `${resource}/${name}` : `key ${JSON.stringify(name)}`;
      return `      the ${isDeletion ? "deletion" : "write"} of ${target} at revision ${revision} is not in the history of ${master}`;
    });
    return [bad(style, `at least ${pluralize(audit.lost, "acknowledged write")} lost`), ...examples];
  }
  if (uncertainties.length === 0 && client.writes === 0)
    return [warn(style, "no write was lost, but the cluster saw no writes from the command")];
  if (uncertainties.length === 0) return [ok(style, `0 of ${pluralize(client.writes, "acknowledged write")} lost`)];
  return [
    warn(style, "no lost write was found, but not all acknowledged writes could be checked"),
    ...uncertainties.map((why) => `      ${why}`),
  ];
}
