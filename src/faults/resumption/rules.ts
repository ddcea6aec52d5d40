import type { Read, ResumptionPair, WatchGroup } from "./group.js";
import { READ_AFTER_OPEN_MS } from "./limits.js";
import type { EventCount, MatchingEvents } from "./matching.js";
import type { EndedWatch } from "./watch.js";

// `trimast run --chaos` runs the user's command against a cluster while it injects faults, such as killing or pausing a master
// (control-plane process). This module decides whether the command's clients resumed their watches correctly after a fault had
// terminated them. Whenever the evidence is ambiguous, the verdict is "not judged", so that a correct client is never reported.
//
// The evidence comes from the masters' records of client activity:
// - A `WatchGroup` holds all watches and recent reads (gets and lists) of one user on the same keys.
// - A `ResumptionPair` holds a watch that has ended (`ended`) and the new watch that appears to resume it (`next`).
// - A watch's `opening` and `end` describe when and how it was opened and ended. `end.span` is the period of the fault that may have
//   ended the watch, if there was such a fault.

/**
 * The result of checking one watch. Only "skipped" and "deaf" are violations.
 * - "fine": the client resumed correctly.
 * - "skipped": it missed events.
 * - "deaf": it stopped listening: it never reopened the watch, although there were new events.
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
 * `after < revision <= through`, and passes the counts to `decide`.
 */
export interface PendingVerdict {
  readonly after: number;
  readonly through: number;
  readonly decide: (events: MatchingEvents) => Verdict;
}

const FINE: Verdict = { kind: "fine" };
export const notJudged = (why: string): Verdict => ({ kind: "not judged", why });
export const AMBIGUOUS_CLIENT = notJudged("it cannot be distinguished from another client of that user");

/**
 * Returns a verdict of this kind if `relevant`, which is one of the counts in `events`, is not zero, even if the count is incomplete.
 * Otherwise returns `fallback`, or "not judged" if events may have been overlooked.
 */
function decideVerdict(kind: "repeated" | "skipped" | "deaf", relevant: EventCount, events: MatchingEvents, fallback: Verdict): Verdict {
  if (relevant.count > 0) return { kind, ...relevant };
  // `events.unknown` is set if some events could not be counted, and holds the reason.
  const whyIncomplete = events.unknown;
  return whyIncomplete === undefined ? fallback : notJudged(whyIncomplete);
}

/**
 * Returns the reads with which the client may have caught up: those between the end of the old watch and shortly after the opening of
 * the new one, and earlier reads whose revision the new watch requested as its starting point.
 */
export function findRelatedReads({ reads }: WatchGroup, { ended, next }: ResumptionPair): readonly Read[] {
  // A client can open a watch while there is no Raft leader, but its read has to wait for one. So allow for a read until shortly after
  // the fault (`end.span`) was healed.
  const untilMs = Math.max(next.opening.atMs, ended.end.span?.healedMs ?? 0) + READ_AFTER_OPEN_MS;
  // `end.fromMs` is the earliest time at which the client may have disconnected. A paused master notices that only later.
  const earliestDisconnectMs = ended.end.fromMs;
  // The new watch asked for the events after this revision.
  const requestedRevision = next.opening.after;
  return reads.filter(({ atMs, revision }) => atMs <= untilMs && (atMs >= earliestDisconnectMs || revision === requestedRevision));
}

/** Evaluates a watch that the client reopened. The first case that applies decides the verdict. */
export function evaluateResumption(group: WatchGroup, pair: ResumptionPair): PendingVerdict {
  const { ended, next } = pair;
  // The client asked for the events after revision `after`. If it gave no revision, `after` is undefined, and the watch's
  // `startRevision` is the store's revision at that time. `initial` is set if the watch first sends all existing objects: it is
  // "marked" if a bookmark marks the end of those objects, and "unmarked" if not.
  const { after, initial, atMs } = next.opening;
  // On the old watch, the client had missed nothing up to `caughtUpRevision`. A bookmark can raise that above `lastEventRevision`.
  const { lastEventRevision, caughtUpRevision } = ended.progressAt(atMs);
  // Wraps a verdict that does not depend on the counted events.
  const fixedVerdict = (verdict: Verdict): PendingVerdict => ({
    after: caughtUpRevision,
    through: next.startRevision,
    decide: () => verdict,
  });
  const reads = findRelatedReads(group, pair);
  const completeReads = reads.filter(({ isPartial }) => !isPartial);
  if (pair.isAmbiguous) return fixedVerdict(AMBIGUOUS_CLIENT);
  // The client gets all existing objects and knows when it has them all, so it cannot miss anything.
  if (initial === "marked") return fixedVerdict(FINE);
  const resumesFromRead = completeReads.some(({ revision }) => revision === after);
  // There is no gap between the watches. Events in an overlap are duplicates, unless the client started over from a read.
  if (after !== undefined && after <= caughtUpRevision)
    return resumesFromRead
      ? fixedVerdict(FINE)
      : { after, through: lastEventRevision, decide: (events) => decideVerdict("repeated", events.all, events, FINE) };
  // From here on there may be a gap, which the client must cover with a read. That cannot be checked if the relevant reads were
  // dropped from the group's limited history, or if the user also polls these keys, so that a read may be unrelated.
  const mayHaveLostReads = group.readsDroppedUntilMs >= ended.end.fromMs;
  const mayBePolling = reads.length > 0 && group.lastPollMs > ended.opening.atMs;
  if (mayHaveLostReads || mayBePolling) return fixedVerdict(AMBIGUOUS_CLIENT);
  // If the new watch requested no revision, only a read after its opening is certain to cover the gap between the watches.
  const closesGap = (read: Read): boolean => read.revision >= next.startRevision && (after !== undefined || read.atMs >= atMs);
  if (completeReads.some(closesGap)) return fixedVerdict(FINE);
  if (reads.length > completeReads.length) return fixedVerdict(notJudged("it reread only some of the watched keys"));
  if (ended.end.how === "by the client" && group.reopensWatchesRoutinely)
    return fixedVerdict(notJudged("it also closes and reopens its watches when there is no fault"));
  // The client has not covered the gap, so it has missed any events between the latest revision that it knows and the new watch.
  const knownRevision = Math.max(caughtUpRevision, ...completeReads.map(({ revision }) => revision));
  const fallback: Verdict = after === undefined ? { kind: "would skip" } : FINE;
  return {
    after: knownRevision,
    through: next.startRevision,
    // If the new watch first sends all existing objects, the client can only miss deletions.
    decide: (events) => decideVerdict("skipped", initial === "unmarked" ? events.deletions : events.all, events, fallback),
  };
}

interface RunEnd {
  /** The time at which the command exited, and the store's revision at that time. */
  readonly endMs: number;
  readonly revision: number;
}

/** Evaluates a watch that the server ended and that the client had not reopened when the user's command exited. */
export function evaluateUnresumed(group: WatchGroup, ended: EndedWatch, runEnd: RunEnd): PendingVerdict {
  const { atMs, fromMs: earliestDisconnectMs } = ended.end;
  const { caughtUpRevision } = ended.progressAt(atMs);
  const fixedVerdict = (verdict: Verdict): PendingVerdict => ({
    after: caughtUpRevision,
    through: caughtUpRevision,
    decide: () => verdict,
  });
  // The client has read the keys, or may have, within the time in which it was expected to reopen the watch.
  const hasRead =
    group.readsDroppedUntilMs >= earliestDisconnectMs ||
    group.reads.some((read) => read.atMs >= earliestDisconnectMs && read.atMs < atMs + ended.reopenTimeoutMs);
  // The user has since opened another watch with overlapping keys, which may have replaced this one.
  if (ended.mayHaveBeenReplaced) return fixedVerdict(AMBIGUOUS_CLIENT);
  if (runEnd.endMs - atMs < ended.reopenTimeoutMs)
    return fixedVerdict(notJudged("the command ended before the client had time to reopen the watch"));
  if (hasRead) return fixedVerdict(notJudged("it reread the keys, but opened no new watch"));
  if (ended.end.span?.isPause)
    return fixedVerdict(notJudged("it did not reopen the watch, but may have closed it while its master was paused"));
  const fallback = notJudged("it did not reopen the watch, but no event has happened since");
  return { after: caughtUpRevision, through: runEnd.revision, decide: (events) => decideVerdict("deaf", events.all, events, fallback) };
}
