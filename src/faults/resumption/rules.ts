import type { Read, ResumptionPair, WatchGroup } from "./group.js";
import { READ_AFTER_OPEN_MS } from "./limits.js";
import type { EventCount, MatchingEvents } from "./matching.js";
import type { EndedWatch } from "./watch.js";

// Decides whether a client resumed a watch correctly after a fault ended it during a chaos run. A `WatchGroup` holds all
// watches of one user on the same keys. Whenever the evidence is ambiguous, the verdict is "not judged", so that a
// correct client is never reported.

/**
 * `skipped` (the client missed events) and `deaf` (it never reopened the watch) are violations. `repeated` (it received
 * events twice) and `would skip` (it resumed unsafely, but no event fell into the gap) are only notes.
 */
export type Verdict =
  | { readonly kind: "fine" | "would skip" }
  | ({ readonly kind: "repeated" | "skipped" | "deaf" } & EventCount)
  | { readonly kind: "not judged"; readonly why: string };

/** A verdict that depends on the matching events after one revision, up to and including another. */
export interface PendingVerdict {
  readonly after: number;
  readonly through: number;
  readonly decide: (events: MatchingEvents) => Verdict;
}

const FINE: Verdict = { kind: "fine" };
export const notJudged = (why: string): Verdict => ({ kind: "not judged", why });
export const AMBIGUOUS_CLIENT = notJudged("it cannot be distinguished from another client of that user");

/**
 * Returns a verdict of this kind if any event was found, even if the count is incomplete. Otherwise returns `fallback`,
 * or "not judged" if events may have been overlooked.
 */
function decideVerdict(kind: "repeated" | "skipped" | "deaf", events: EventCount, { unknown }: MatchingEvents, fallback: Verdict): Verdict {
  if (events.count > 0) return { kind, ...events };
  return unknown === undefined ? fallback : notJudged(unknown);
}

/** Returns the reads that may belong to a resumption: from the end of one watch until shortly after the opening of the next. */
export function findRelatedReads({ reads }: WatchGroup, { ended, next }: ResumptionPair): readonly Read[] {
  // Opening a watch needs no Raft leader, but a read waits for one. So the window for the read starts only when the
  // fault is healed. `end.span` is the fault's period, and `end.fromMs` the earliest time at which the client may have
  // given up the old watch.
  const untilMs = Math.max(next.opening.atMs, ended.end.span?.healedMs ?? 0) + READ_AFTER_OPEN_MS;
  return reads.filter(({ atMs, revision }) => atMs <= untilMs && (atMs >= ended.end.fromMs || revision === next.opening.after));
}

/** Evaluates a watch that the client reopened. `ended` is the old watch and `next` the new one. The first rule that applies decides. */
export function evaluateResumption(group: WatchGroup, pair: ResumptionPair): PendingVerdict {
  const { ended, next } = pair;
  const { after, initial, atMs } = next.opening;
  // The new watch starts after revision `after`, which is undefined if the client gave none. The old watch's last event
  // had revision `sent`, and the client had missed nothing up to revision `position`.
  const { sent, position } = ended.progressAt(atMs);
  const fixedVerdict = (verdict: Verdict): PendingVerdict => ({ after: position, through: next.startRevision, decide: () => verdict });
  const reads = findRelatedReads(group, pair);
  const completeReads = reads.filter(({ isPartial }) => !isPartial);
  if (pair.isAmbiguous) return fixedVerdict(AMBIGUOUS_CLIENT);
  // A watch that first sends the whole state and marks its end with a bookmark cannot miss anything.
  if (initial === "marked") return fixedVerdict(FINE);
  const isFromRead = completeReads.some(({ revision }) => revision === after);
  if (after !== undefined && after <= position)
    return isFromRead
      ? fixedVerdict(FINE)
      : { after, through: sent, decide: (events) => decideVerdict("repeated", events.all, events, FINE) };
  const mayHaveLostReads = group.readsDroppedUntilMs >= ended.end.fromMs;
  const mayBePolling = reads.length > 0 && group.polledMs > ended.opening.atMs;
  if (mayHaveLostReads || mayBePolling) return fixedVerdict(AMBIGUOUS_CLIENT);
  // If the new watch requested no revision, only a read after its opening is certain to cover the gap between the watches.
  const closesGap = (read: Read): boolean => read.revision >= next.startRevision && (after !== undefined || read.atMs >= atMs);
  if (completeReads.some(closesGap)) return fixedVerdict(FINE);
  if (reads.length > completeReads.length) return fixedVerdict(notJudged("it read only a part of its keys again"));
  if (ended.end.how === "by the client" && group.reopensWatchesRoutinely)
    return fixedVerdict(notJudged("it also ends its watches without any fault"));
  const knownRevision = Math.max(position, ...completeReads.map(({ revision }) => revision));
  const fallback: Verdict = after === undefined ? { kind: "would skip" } : FINE;
  return {
    after: knownRevision,
    through: next.startRevision,
    // An "unmarked" watch first sends the whole state without a closing bookmark, so it can only miss deletions.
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
  const { atMs, fromMs } = ended.end;
  const { position } = ended.progressAt(atMs);
  const fixedVerdict = (verdict: Verdict): PendingVerdict => ({ after: position, through: position, decide: () => verdict });
  const hasRead =
    group.readsDroppedUntilMs >= fromMs || group.reads.some((read) => read.atMs >= fromMs && read.atMs < atMs + ended.reopenTimeoutMs);
  // The user has since opened another watch with overlapping keys, which may have replaced this one.
  if (ended.mayBeContinued) return fixedVerdict(AMBIGUOUS_CLIENT);
  if (runEnd.endMs - atMs < ended.reopenTimeoutMs) return fixedVerdict(notJudged("the command ended before it came back"));
  if (hasRead) return fixedVerdict(notJudged("it read again, and opened no new watch"));
  if (ended.end.span?.isPause) return fixedVerdict(notJudged("it did not come back, but may have left while its master was paused"));
  const fallback = notJudged("it did not come back, but no event has happened since");
  return { after: position, through: runEnd.revision, decide: (events) => decideVerdict("deaf", events.all, events, fallback) };
}
