import type { ResumptionPair, WatchGroup } from "./group.js";
import { READ_AFTER_OPEN_MS } from "./limits.js";
import type { EventCount, MatchingEvents } from "./matching.js";
import type { Read } from "./read-history.js";
import type { EndedWatch } from "./watch.js";

// `trimast run --chaos` runs the user's command against a cluster while it injects faults, such as killing or pausing a master
// (control-plane process). This module decides whether the command's clients resumed their watches correctly after a fault had
// terminated them. Whenever the evidence is ambiguous, the verdict is "not judged", so that a correct client is never reported.
//
// The evidence is a `WatchGroup`, which holds all watches and recent reads (gets and lists) of one user on the same keys.
//
// A watch's end has two times. `atMs` is when the master noticed it. `earliestReopenMs` is when the client may first have reacted, which
// is earlier if the master was paused.

/**
 * The result of checking one watch. Only "skipped" and "deaf" are violations.
 * - "fine": the client resumed correctly.
 * - "skipped": it missed events.
 * - "deaf": it never reopened the watch, although there were new events.
 * - "repeated": it received events twice.
 * - "would skip": it resumed in a way that can miss events, but none occurred between the two watches.
 * - "not judged": the evidence is inconclusive. `why` gives the reason, in which "it" is the client.
 */
export type Verdict =
  | { readonly kind: "fine" | "would skip" }
  | ({ readonly kind: "repeated" | "skipped" | "deaf" } & EventCount)
  | { readonly kind: "not judged"; readonly why: string };

/**
 * A verdict that can only be reached after the store's history has been read. The caller counts the events on the watched keys with
 * `afterRevision < revision <= throughRevision`, and passes the counts to `decide`.
 */
export interface PendingVerdict {
  readonly afterRevision: number;
  readonly throughRevision: number;
  readonly decide: (events: MatchingEvents) => Verdict;
}

const FINE: Verdict = { kind: "fine" };
export const notJudged = (why: string): Verdict => ({ kind: "not judged", why });
export const AMBIGUOUS_CLIENT = notJudged("it cannot be distinguished from another client of that user");

/**
 * Evaluates an ended watch and the successor with which the client resumed it. Suppose that the old watch delivered the events up to
 * revision 10. A successor that starts after 10 is fine. One that starts after 7 repeats the events 8 to 10. One that starts after 15
 * leaves a gap, and skips the events 11 to 15 unless the client also reads the keys again.
 */
export function evaluateResumption(group: WatchGroup, pair: ResumptionPair): PendingVerdict {
  const { ended, successor } = pair;
  // The client may have requested no revision. `startRevision` is where the new watch really began, which is then the store's current one.
  const { requestedRevision, startRevision, opening } = successor;
  // On the old watch, the client had missed nothing up to `caughtUpRevision`. A bookmark can raise that above `lastEventRevision`.
  const { lastEventRevision, caughtUpRevision } = ended.progressAt(opening.atMs);
  // The events in the gap are counted even if the verdict does not depend on them.
  const fixedVerdict = (verdict: Verdict): PendingVerdict => ({
    afterRevision: caughtUpRevision,
    throughRevision: startRevision,
    decide: () => verdict,
  });

  if (pair.isAmbiguous) return fixedVerdict(AMBIGUOUS_CLIENT);
  // A watch can begin with all existing objects. With sendInitialEvents, a bookmark marks their end, so the client cannot miss anything.
  const usesSendInitialEvents = opening.initial === "marked";
  if (usesSendInitialEvents) return fixedVerdict(FINE);

  const reads = findRelatedReads(group, pair);
  const completeReadRevisions = reads.filter(({ isPartial }) => !isPartial).map(({ revision }) => revision);

  const leavesNoGap = requestedRevision !== undefined && requestedRevision <= caughtUpRevision;
  if (leavesNoGap) {
    // If the watches overlap, the client gets events twice, unless it started over from a read.
    if (completeReadRevisions.includes(requestedRevision)) return fixedVerdict(FINE);
    return { afterRevision: requestedRevision, throughRevision: lastEventRevision, decide: reportIfAny("all", "repeated", FINE) };
  }

  const verdictFromReads = judgeGapByReads(group, pair, reads);
  if (verdictFromReads !== undefined) return fixedVerdict(verdictFromReads);

  // The client has missed the events in the gap. If the new watch begins with all objects but no bookmark, it can only miss deletions.
  const missable = opening.initial === undefined ? "all" : "deletions";
  // A client that requests no revision starts wherever the store happens to be, so an empty gap is mere luck.
  const verdictIfNone: Verdict = requestedRevision === undefined ? { kind: "would skip" } : FINE;
  return {
    afterRevision: Math.max(caughtUpRevision, ...completeReadRevisions),
    throughRevision: startRevision,
    decide: reportIfAny(missable, "skipped", verdictIfNone),
  };
}

/** A client must cover a gap between two watches with a read. Returns a verdict if it did, or if that cannot be determined. */
function judgeGapByReads(group: WatchGroup, { ended, successor }: ResumptionPair, reads: readonly Read[]): Verdict | undefined {
  // The list of recent reads has a size limit, so the read that covered the gap may have been dropped from it.
  const mayHaveLostReads = group.reads.droppedUntilMs >= ended.end.earliestReopenMs;
  // If the user also polls these keys, a read may be unrelated to the watch.
  const mayBePolling = reads.length > 0 && group.reads.lastPollMs > ended.opening.atMs;
  if (mayHaveLostReads || mayBePolling) return AMBIGUOUS_CLIENT;

  const coversGap = (read: Read): boolean => {
    if (read.isPartial || read.revision < successor.startRevision) return false;
    // If the new watch requested no revision, the read must come after its opening. Otherwise a write between the two would be missed.
    return successor.requestedRevision !== undefined || read.atMs >= successor.opening.atMs;
  };
  if (reads.some(coversGap)) return FINE;

  if (reads.some(({ isPartial }) => isPartial)) return notJudged("it reread only some of the watched keys");
  if (ended.end.how === "by the client" && group.reopensWatchesRoutinely)
    return notJudged("it also closes and reopens its watches when there is no fault");
  return undefined;
}

/**
 * Returns the reads with which the client may have caught up: those between the end of the old watch and shortly after the opening of
 * the new one, and earlier reads whose revision the new watch requested as its starting point.
 */
export function findRelatedReads({ reads }: WatchGroup, { ended, successor }: ResumptionPair): readonly Read[] {
  const { earliestReopenMs, faultSpan } = ended.end;
  // A client can open a watch while there is no Raft leader, but its read has to wait until the fault is healed.
  const untilMs = Math.max(successor.opening.atMs, faultSpan?.healedMs ?? 0) + READ_AFTER_OPEN_MS;
  return reads.recent.filter(
    ({ atMs, revision }) => atMs <= untilMs && (atMs >= earliestReopenMs || revision === successor.requestedRevision),
  );
}

interface RunEnd {
  /** The time at which the command exited, and the store's revision at that time. */
  readonly endMs: number;
  readonly revision: number;
}

/** Evaluates a watch that the server ended and that the client had not reopened when the user's command exited. */
export function evaluateUnresumed(group: WatchGroup, ended: EndedWatch, runEnd: RunEnd): PendingVerdict {
  const { atMs, earliestReopenMs } = ended.end;
  const { caughtUpRevision } = ended.progressAt(atMs);
  // Without a second watch there is no gap to count, so the range is empty.
  const fixedVerdict = (verdict: Verdict): PendingVerdict => ({
    afterRevision: caughtUpRevision,
    throughRevision: caughtUpRevision,
    decide: () => verdict,
  });
  const mayHaveRead =
    group.reads.droppedUntilMs >= earliestReopenMs ||
    group.reads.recent.some((read) => read.atMs >= earliestReopenMs && read.atMs < atMs + ended.reopenTimeoutMs);

  // The user has since opened another watch with overlapping keys, which may have replaced this one.
  if (ended.mayHaveBeenReplaced) return fixedVerdict(AMBIGUOUS_CLIENT);
  if (runEnd.endMs - atMs < ended.reopenTimeoutMs)
    return fixedVerdict(notJudged("the command ended before the client had time to reopen the watch"));
  if (mayHaveRead) return fixedVerdict(notJudged("it reread the keys, but opened no new watch"));
  if (ended.end.faultSpan?.isPause)
    return fixedVerdict(notJudged("it did not reopen the watch, but may have closed it while its master was paused"));

  const verdictIfNone = notJudged("it did not reopen the watch, but no event has happened since");
  return { afterRevision: caughtUpRevision, throughRevision: runEnd.revision, decide: reportIfAny("all", "deaf", verdictIfNone) };
}

/** Returns a `decide` function that gives the verdict `kind` if the history has any events of the chosen type. */
function reportIfAny(
  eventType: "all" | "deletions",
  kind: "repeated" | "skipped" | "deaf",
  verdictIfNone: Verdict,
): PendingVerdict["decide"] {
  return (events) => {
    if (events[eventType].count > 0) return { kind, ...events[eventType] };
    // A count of zero proves nothing if part of the history is unknown.
    return events.unknown === undefined ? verdictIfNone : notJudged(events.unknown);
  };
}
