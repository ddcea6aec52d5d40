import { effectOf, listUntriedFaults, SHORT_FAULT_NAMES } from "../../faults/chaos/index.js";
import { adviceFor, type ClientId } from "../../faults/findings/index.js";
import { findWatchGapMs } from "../../faults/resumption/index.js";
import { formatShortDuration } from "../../faults/table/index.js";
import { pluralize } from "../../lib/base/words/index.js";
import { type ChaosReport, gapDurationMs, type WatchFinding } from "../../testing/chaos/index.js";
import { bad, ok, type Style, table, warn } from "../style.js";
import { toOneLine } from "../try/report.js";

// Formats the report of `trimast run --chaos`, which injects faults into the masters (control-plane processes) while the user's command
// runs. The report is based on the masters' journals of the command's requests. It lists, in this order:
// - the faults, and the outages that the command saw;
// - how the command resumed the watches that the faults terminated;
// - violations of good client conduct, such as repeating a failed write without a backoff;
// - other findings about its clients;
// - acknowledged writes that were lost;
// - the faults that were not tried.

const MAX_FINDINGS_SHOWN = 30;
const EMPTY_CELL = "-";

const RESUME_ADVICE = "resume after the last event received; after a compaction or a 410, read again and watch from that read's revision";
export const WATCH_ADVICE: Partial<Record<WatchFinding["example"]["verdict"]["kind"], string>> = {
  skipped: RESUME_ADVICE,
  "would skip": RESUME_ADVICE,
  repeated: RESUME_ADVICE,
  deaf: "reopen a watch whenever it ends, and read again first if it ended with a compaction or a 410",
};
export const CONDUCT_ADVICE: Record<ChaosReport["client"]["misconduct"][number]["rule"], string> = {
  "deleted unseen": "delete with the object's UID as a precondition",
  "overwrote unseen": "update with the resourceVersion that was read",
  "wrote without its Lease": "stop writing when the Lease cannot be renewed",
  "resumed too early": RESUME_ADVICE,
  "resumed too late": RESUME_ADVICE,
  "retried without waiting": "wait between retries, with exponential backoff",
};

/** Clients choose the names of keys, prefixes and users. A line break in one would let it add lines of its own to the report. */
const quoteIfNeeded = (name: string): string => (/\p{Cc}/u.test(name) ? JSON.stringify(name) : name);

export const formatClient = ({ user, agent }: ClientId): string =>
  agent ? `${quoteIfNeeded(user)} (${quoteIfNeeded(agent.split(" ")[0] ?? "")})` : quoteIfNeeded(user);
const formatTimes = (count: number): string => (count > 1 ? ` (${count} times)` : "");

const formatSpan = (fromMs: number, toMs: number): string =>
  Number.isFinite(toMs) ? formatShortDuration(Math.max(0, toMs - fromMs)) : "unknown";

/** A client misses events if it skips them when it resumes a watch, or if it stays deaf by never reopening the watch. */
const countWatchesThatMissedEvents = ({ verdicts }: ChaosReport["client"]["watches"]): number => verdicts.skipped + verdicts.deaf;

/**
 * Returns whether the command misused the API or missed watch events, which fails the run under `--strict`. Incomplete
 * journals cannot prove a violation.
 */
export function hasClientViolation({ client, journalProblem }: ChaosReport): boolean {
  if (journalProblem !== undefined) return false;
  const hasFailure = client.findings.some(({ level }) => level === "failure");
  return hasFailure || client.misconduct.length > 0 || countWatchesThatMissedEvents(client.watches) > 0;
}

/** Returns whether any reaction to a fault was judged. If faults ended watches, at least one of those must have been. */
export function hasVerdict(report: ChaosReport): boolean {
  const { application, faults } = report;
  if (application?.end.kind === "no verdict") return false;
  const checkedFaults = application?.hooks.includes("--check") ? faults.slice(0, application.checkedFaults) : [];
  if ((application?.always?.passed ?? 0) > 0 && faults.some(({ outcome }) => outcome?.hadEffect)) return true;
  if (application?.end.kind === "failed" || checkedFaults.some(({ outcome }) => outcome?.hadEffect)) return true;
  if (report.journalProblem !== undefined) return false;
  const { watches, reactionCount, findings } = report.client;
  const { "not judged": unjudgedCount, ...judged } = watches.verdicts;
  if (hasClientViolation(report) || Object.values(judged).some((count) => count > 0)) return true;
  return unjudgedCount === 0 && (reactionCount > 0 || findings.some(({ kind }) => kind !== "not judged" && kind !== "not told apart"));
}

export function formatChaosReport(style: Style, report: ChaosReport): string {
  // These are failures of masters that were not injected.
  const masterProblems = report.masterProblems.map((text) => warn(style, text));
  return [
    ...faultLines(style, report),
    ...masterProblems,
    ...report.client.refusals.map((reason) => warn(style, `connections were refused, because ${reason}`)),
    ...clientLines(style, report),
    ...lossLines(style, report),
    ...untriedLines(style, report),
  ].join("\n");
}

function untriedLines(style: Style, report: ChaosReport): readonly string[] {
  const namesByReason = new Map<string, readonly string[]>();
  for (const { name, why, client } of listUntriedFaults(report))
    namesByReason.set(why, [...(namesByReason.get(why) ?? []), client === undefined ? name : `${name} for ${formatClient(client)}`]);
  const parts = [...namesByReason].map(([why, names]) => `${names.join(", ")} (${why})`);
  return parts.length === 0 ? [] : [warn(style, `not tried: ${parts.join("; ")}`)];
}

/**
 * Formats a table with one row for each fault. AT is the time since the command started, and FOR is the fault's duration. RECOVERY is the
 * time from the end of the fault until all masters accepted writes again.
 */
function faultLines(style: Style, report: ChaosReport): readonly string[] {
  const { faults, seed, startMs, endMs } = report;
  if (faults.length === 0 && report.application !== undefined) return [warn(style, "no fault was injected")];
  if (faults.length === 0) {
    const waiting = report.client.requests === 0 ? ", while the faults waited for its first request" : "";
    return [warn(style, `no fault was injected: the command exited after ${formatSpan(startMs, endMs)}${waiting}`)];
  }
  const repetition = report.faultNames.every((name) => SHORT_FAULT_NAMES.includes(name))
    ? "injects the same faults again, but their timing relative to requests may differ"
    : "repeats their order, as far as the clients behave the same";
  const rows = faults.map((fault, i) => [
    new Date(fault.startMs).toISOString().slice(11, -1),
    `+${formatSpan(startMs, fault.startMs)}`,
    fault.name,
    fault.victims.join(",") || (["watches", "renewals", "calls"].includes(effectOf(fault)) ? EMPTY_CELL : "unknown"),
    formatSpan(fault.startMs, fault.endMs),
    formatSpan(fault.endMs, fault.healedMs),
    ...clientCells(report, i),
  ]);
  return [
    table([["UTC", "AT", "FAULT", "MASTERS", "FOR", "RECOVERY", "REQUEST GAP", "WATCH GAP", "WATCHES RESUMED"], ...rows], "    "),
    ok(style, `${pluralize(faults.length, "fault")} in ${formatSpan(startMs, endMs)}; --chaos ${seed} ${repetition}`),
  ];
}

/** Returns one fault's last three columns. A gap is the time for which the command got no response, or no watch event. */
function clientCells({ client: { requestGaps, watches }, faults, journalProblem }: ChaosReport, index: number): readonly string[] {
  if (journalProblem !== undefined) return ["unknown", "unknown", "unknown"];
  const fault = faults[index];
  const requestGap = fault && requestGaps.get(fault);
  const watchGapMs = findWatchGapMs(watches.lateEventsByFault.get(index));
  const { terminated = 0, resumed = 0, unknown = 0, maxResumeDelayMs = 0 } = watches.byFault.get(index) ?? {};
  const resumeDelay = resumed > 0 ? ` after ${formatShortDuration(maxResumeDelayMs)}` : "";
  return [
    requestGap === undefined ? EMPTY_CELL : formatShortDuration(gapDurationMs(requestGap)),
    watchGapMs === undefined ? EMPTY_CELL : formatShortDuration(watchGapMs),
    terminated === 0 ? EMPTY_CELL : `${resumed} of ${terminated}${resumeDelay}${unknown > 0 ? `, ${unknown} unknown` : ""}`,
  ];
}

function clientLines(style: Style, report: ChaosReport): readonly string[] {
  const { requests, serverErrors, failedWrites, misconduct, watches, findings } = report.client;
  if (report.journalProblem !== undefined)
    return [warn(style, "the request logs are incomplete, so the command's requests and watches could not be checked")];
  if (requests === 0 && report.client.refusals.length > 0) return [];
  if (requests === 0)
    return [
      warn(
        style,
        'the cluster saw no requests from the command: it must use KUBECONFIG or ETCD_ENDPOINTS (etcdctl --endpoints "$ETCD_ENDPOINTS"; a plain gRPC client must remove http://)',
      ),
    ];

  const errors = `${serverErrors} answered with a server error${serverErrors > 0 ? ` (${pluralize(failedWrites, "write")})` : ""}`;
  const isClean = !hasClientViolation(report) && findings.length === 0 && watches.isComplete && watches.verdicts["not judged"] === 0;
  return [
    (serverErrors < requests ? ok : warn)(style, `${pluralize(requests, "request")}, ${errors}`),
    ...possibleHangLines(style, report),
    ...(report.faults.some((fault) => effectOf(fault) === "outage")
      ? ["      refused connections are not seen, so retries at a master that was down were not judged"]
      : []),
    ...watchLines(style, report),
    ...misconduct.map(({ client, rule, text, count }) =>
      bad(style, `conduct: ${formatClient(client)} ${toOneLine(text)}${formatTimes(count)}; fix: ${CONDUCT_ADVICE[rule]}`),
    ),
    ...findings.toSorted((a, b) => a.level.localeCompare(b.level)).map((finding) => findingLine(style, finding)),
    ...(isClean ? [ok(style, "conduct: no broken rule was seen")] : []),
  ];
}

function findingLine(style: Style, finding: ChaosReport["client"]["findings"][number]): string {
  const { kind, level, client, text, count } = finding;
  return (level === "failure" ? bad : warn)(
    style,
    `${kind}: ${formatClient(client)} ${toOneLine(text)}${formatTimes(count)}; fix: ${adviceFor(finding)}`,
  );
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
  const { openedCount, verdicts, findings, isComplete } = report.client.watches;
  if (openedCount === 0) return [];

  const interruptionWarning = warn(style, "watches: the last resumptions were not judged, because the check was interrupted");
  const terminatedCount = Object.values(verdicts).reduce((sum, count) => sum + count, 0);
  if (terminatedCount === 0 && !isComplete) return [interruptionWarning];
  if (terminatedCount === 0)
    return [
      warn(
        style,
        "watches: no watch was terminated by a fault, so there was no resumption to check; --faults watch-drop aims at each watch",
      ),
    ];

  const shown = findings.toSorted((a, b) => rankFinding(a) - rankFinding(b)).slice(0, MAX_FINDINGS_SHOWN);
  const advice = new Set(shown.flatMap(({ example }) => WATCH_ADVICE[example.verdict.kind] ?? []));
  return [
    watchHeadline(style, report, terminatedCount),
    ...shown.map((finding) => `      ${formatFinding(finding, report)}`),
    ...(findings.length > shown.length ? [`      and ${findings.length - shown.length} more`] : []),
    ...[...advice].map((text) => `      fix: ${text}`),
    ...(isComplete ? [] : [interruptionWarning]),
  ];
}

function watchHeadline(style: Style, { client: { watches } }: ChaosReport, terminatedCount: number): string {
  const { verdicts, isComplete } = watches;
  // Repeated events are harmless.
  const safeCount = verdicts.fine + verdicts.repeated;
  const parts = [
    [safeCount, "resumed without skipping events"],
    [verdicts.skipped, "resumed with skipped events"],
    [verdicts.deaf, "never reopened"],
    [verdicts["would skip"], "resumed in a way that can skip events"],
    [verdicts["not judged"], "not judged"],
  ] as const;
  const counts = parts.filter(([count]) => count > 0).map(([count, label]) => `${count} ${label}`);
  const text = `watches: ${terminatedCount} terminated by faults; ${counts.join(", ")}`;

  if (countWatchesThatMissedEvents(watches) > 0) return bad(style, text);
  return safeCount === terminatedCount && isComplete ? ok(style, text) : warn(style, text);
}

/** Findings are shown in this order, so that the most serious ones remain if the list is truncated. */
const VERDICT_ORDER = { skipped: 0, deaf: 0, "would skip": 1, "not judged": 2, repeated: 3, fine: 4 } as const;
const rankFinding = ({ example: { verdict } }: WatchFinding): number => VERDICT_ORDER[verdict.kind];

/** Names the fault that terminated a watch. If there was none, the watch's master failed by itself. */
function formatTerminationCause(resumption: WatchFinding["example"], { faults, startMs }: ChaosReport): string {
  const fault = resumption.fault === undefined ? undefined : faults[resumption.fault];
  if (fault === undefined) return `"master failure" at +${formatSpan(startMs, resumption.endedMs)}`;
  return `"${fault.name}" at +${formatSpan(startMs, fault.startMs)}`;
}

/** Describes a group of similar watch resumptions by one example. */
export function formatFinding({ example, resumptionCount, eventCount }: WatchFinding, report: ChaosReport): string {
  const { watch, verdict } = example;
  const subject = `${quoteIfNeeded(watch.user)}, watch of ${quoteIfNeeded(watch.resource)}${watch.selection && ` (${quoteIfNeeded(watch.selection)})`}`;
  const cause = formatTerminationCause(example, report);
  const resumptions = pluralize(resumptionCount, "resumption");
  const eventsText = pluralize(eventCount, "event");
  const firstEvent =
    "first" in verdict && verdict.first ? `${JSON.stringify(verdict.first.key)} at revision ${verdict.first.revision}` : "";
  switch (verdict.kind) {
    case "skipped":
      return `${subject}: skipped ${eventsText} in ${resumptions}; the first is ${firstEvent}, after ${cause}`;
    case "deaf": {
      const watchCount = resumptionCount > 1 ? ` (${resumptionCount} watches)` : "";
      return `${subject}: not reopened since ${cause}${watchCount}; the first event that it missed is ${firstEvent}`;
    }
    case "repeated":
      return `${subject}: was sent ${eventsText} again in ${resumptions}`;
    case "not judged":
      return `${subject}: ${resumptionCount} not judged: ${toOneLine(verdict.why)}`;
    default:
      // The verdict is "would skip". A Kubernetes watch without a revision starts with the current objects, so it only misses deletions.
      return `${subject}: would have skipped ${watch.side === "api" ? "deletions" : "events"} in ${resumptions} without a start revision, but none occurred while it was disconnected`;
  }
}

/** Formats the `audit`, which checks that every acknowledged write is in the masters' history. */
function lossLines(style: Style, { audit, client, journalProblem }: ChaosReport): readonly string[] {
  if (audit.lost > 0) {
    const examples = audit.examples.map(({ side, resource, name, isGone, revision, master }) => {
      const isKubernetesObject = side === "api";
      const target = isKubernetesObject ? quoteIfNeeded(`${resource}/${name}`) : `key ${JSON.stringify(name)}`;
      return `      the ${isGone ? "deletion" : "write"} of ${target} at revision ${revision} is not in the history of ${master}`;
    });
    return [bad(style, `at least ${pluralize(audit.lost, "acknowledged write")} lost`), ...examples];
  }

  // These are the reasons why a lost write may have gone unnoticed.
  const uncertainties = [...(journalProblem === undefined ? [] : [journalProblem]), ...audit.uncheckedReasons];
  if (uncertainties.length === 0 && client.writes === 0)
    return [warn(style, "no write was lost, but the cluster saw no writes from the command")];
  if (uncertainties.length === 0) return [ok(style, `0 of ${pluralize(client.writes, "acknowledged write")} lost`)];
  return [
    warn(style, "no lost write was found, but not all acknowledged writes could be checked"),
    ...uncertainties.map((why) => `      ${toOneLine(why)}`),
  ];
}
