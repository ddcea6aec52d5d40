import { judgeResumption, type ResumptionKind } from "../conduct/index.ts";
import type { CommitTimes } from "./commit-times.ts";
import type { ResumptionPair, WatchGroup } from "./group.ts";
import { OVERDUE_MS, READ_AFTER_OPEN_MS } from "./limits.ts";
import type { EventCount, MatchingEvents } from "./matching.ts";
import type { Read } from "./read-history.ts";
import { type EndedWatch, type FaultSpan, findReopenDeadlineMs } from "./watch.ts";

// `trimast run --chaos` runs the user's command against a cluster while it injects faults, such as killing or pausing a master
// (control-plane process). This module decides whether the command's clients resumed their watches correctly after a fault had
// terminated them. Whenever the evidence is ambiguous, the verdict is "not judged", so that a correct client is never reported.
//
// The evidence is a `WatchGroup`, which holds all watches and recent reads (gets and lists) of one user on the same keys. A read is
// "partial" if it may have returned only some of those keys, and otherwise "complete".

/**
 * The result of checking one watch. Only "skipped" is proof of a mistake.
 * - "fine": the client resumed correctly.
 * - "skipped": it missed events.
 * - "deaf": it never reopened the watch. The count is that of the events since.
 * - "repeated": it received events twice.
 * - "would skip": it resumed in a way that can miss events, but none occurred between the two watches.
 * - "not judged": the evidence is inconclusive. `why` gives the reason, in which "it" is the client.
 * - "ambiguous": the record is complete, but fits several of the client's watches equally.
 * - "too early": the run ended before the client had to reopen the watch.
 */
export type Verdict =
  | { readonly kind: "fine" | "would skip" | "ambiguous" | "too early" }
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
const CLOSED_BY_ITSELF = notJudged("it closed the watch itself, and its next one left a gap");
const AMBIGUOUS_CLIENT: Verdict = { kind: "ambiguous" };

/** Such a verdict does not depend on the history, so its range of revisions is empty. */
export const fixedVerdict = (verdict: Verdict): PendingVerdict => ({ afterRevision: 0, throughRevision: 0, decide: () => verdict });

/** Returns a `decide` function that gives the verdict `ifAny` if the history has events of that type, and otherwise `ifNone`. */
function decideByCount(eventType: "all" | "deletions", ifAny: "repeated" | "skipped" | "deaf", ifNone: Verdict): PendingVerdict["decide"] {
  return (events) => {
    if (events[eventType].count > 0) return { kind: ifAny, ...events[eventType] };
    // A count of zero proves nothing if part of the history is unknown.
    return events.unknown === undefined ? ifNone : notJudged(events.unknown);
  };
}

/** Passes the journals' evidence on an ended watch and its successor to the judge. */
function classifyPair(pair: ResumptionPair, reads: readonly Read[]): ResumptionKind {
  const { after, initial, atMs } = pair.successor.opening;
  const { lastEventRevision, caughtUpRevision } = pair.ended.progressAt(atMs);
  const startsAtRead = reads.some(({ isPartial, revision }) => !isPartial && revision === after);
  const hasReadGap = reads.some((read) => coversGap(read, pair));
  return judgeResumption({ after, initial, lastEventRevision, caughtUpRevision, startsAtRead, hasReadGap });
}

/** Determines which events of the store's history would confirm the judge's decision, unless the evidence is too weak for a verdict. */
export function evaluateResumption(group: WatchGroup, pair: ResumptionPair, commits: CommitTimes): PendingVerdict {
  const { ended, successor } = pair;
  // The successor delivers the events after `startRevision`. That is the requested revision, or by default the store's current one.
  const { requestedRevision, startRevision, opening } = successor;
  // The client had missed nothing up to `caughtUpRevision`. After a bookmark, that can be higher than the revision of its last event.
  const { lastEventRevision, caughtUpRevision } = ended.progressAt(opening.atMs);
  if (pair.isAmbiguous) return fixedVerdict(AMBIGUOUS_CLIENT);

  const reads = findRelatedReads(group, pair);
  const kind = classifyPair(pair, reads);
  if (kind === "starts over") return fixedVerdict(FINE);
  if (kind === "continues" || kind === "repeats") {
    // A real compaction would never have let this watch through.
    const repeatsRefusal = group.lastRefusal?.after === startRevision && group.lastRefusal.atMs < opening.atMs;
    if (repeatsRefusal) return fixedVerdict(notJudged("it asked for a refused revision until the simulated compaction was over"));
    // The client gets the events in the overlap twice.
    return {
      afterRevision: startRevision,
      throughRevision: lastEventRevision,
      decide: decideByCount("all", /* ifAny */ "repeated", /* ifNone */ FINE),
    };
  }

  if (group.reads.droppedUntilMs >= ended.end.earliestReopenMs) return fixedVerdict(notJudged("it made too many reads to keep them all"));
  if (reads.some(({ isPartial }) => isPartial)) return fixedVerdict(notJudged("it reread only some of the watched keys"));

  // A read that came too early to cover the gap can still shorten it.
  const lastSeenRevision = Math.max(caughtUpRevision, ...reads.map(({ revision }) => revision));
  const missedEventType = kind === "skips deletions" ? "deletions" : "all";
  // A client that requests no revision starts wherever the store happens to be, so an empty gap is mere luck.
  const emptyGapVerdict: Verdict = requestedRevision === undefined ? { kind: "would skip" } : FINE;
  const decide = decideByCount(missedEventType, /* ifAny */ "skipped", /* ifNone */ emptyGapVerdict);
  // A client may watch at two masters with one position. It then resumes after events that only its other watch was sent.
  const followsOtherWatch = requestedRevision !== undefined && requestedRevision <= successor.newestSentInGroup;
  return {
    afterRevision: lastSeenRevision,
    throughRevision: startRevision,
    decide: (events) => {
      const verdict = decide(events);
      if (verdict.kind !== "skipped") return verdict;
      if (followsOtherWatch) return AMBIGUOUS_CLIENT;
      return ended.end.how !== "by the client" || isEscapeFromFault(pair, events, commits) ? verdict : CLOSED_BY_ITSELF;
    },
  };
}

/** Returns whether the client replaced its watch while the fault lasted, and while an event was overdue. */
function isEscapeFromFault({ ended, successor }: ResumptionPair, { all }: MatchingEvents, commits: CommitTimes): boolean {
  const { atMs } = successor.opening;
  return atMs < (ended.end.faultSpan?.endMs ?? 0) && commits.estimateCommitMs(all.first?.revision ?? 0) + OVERDUE_MS <= atMs;
}

/**
 * Returns the reads with which the client may have caught up:
 * - Reads from the time at which the client lost its watch until shortly after it opened the successor.
 * - Earlier reads, if the successor requested their revision.
 */
export function findRelatedReads({ reads }: WatchGroup, { ended, successor }: ResumptionPair): readonly Read[] {
  // A master notices a disconnection late, especially if it is paused. The client may have reacted as early as `earliestReopenMs`.
  const { earliestReopenMs, faultSpan } = ended.end;
  // A client can open a watch while there is no Raft leader, but its read has to wait until the fault is healed.
  const untilMs = Math.max(successor.opening.atMs, faultSpan?.healedMs ?? 0) + READ_AFTER_OPEN_MS;
  return reads.recent.filter(
    ({ atMs, revision }) => atMs <= untilMs && (atMs >= earliestReopenMs || revision === successor.requestedRevision),
  );
}

function coversGap(read: Read, { successor }: ResumptionPair): boolean {
  if (read.isPartial || read.revision < successor.startRevision) return false;
  // If the successor requested no revision, the read must come after its opening. Otherwise a write between the two would be missed.
  return successor.requestedRevision !== undefined || read.atMs >= successor.opening.atMs;
}

interface RunEnd {
  /** The time at which the command exited, and the store's revision at that time. */
  readonly endMs: number;
  readonly revision: number;
  readonly faults: readonly FaultSpan[];
}

/** Evaluates a watch that a fault ended and that the client had not reopened when the user's command exited. */
export function evaluateUnresumed(ended: EndedWatch, runEnd: RunEnd): PendingVerdict {
  const { atMs: watchEndMs } = ended.end;
  const { caughtUpRevision } = ended.progressAt(watchEndMs);
  // The user has since opened another watch with overlapping keys, which may have replaced this one.
  if (ended.mayHaveBeenReplaced) return fixedVerdict(AMBIGUOUS_CLIENT);
  const reopenDeadlineMs = findReopenDeadlineMs(ended, runEnd.faults);
  if (runEnd.endMs < reopenDeadlineMs) return fixedVerdict({ kind: "too early" });

  // A client that closed the watch itself has missed nothing as long as its keys do not change.
  const noEventsVerdict: Verdict = ended.end.how === "by the client" ? FINE : { kind: "deaf", count: 0 };
  return {
    afterRevision: caughtUpRevision,
    throughRevision: runEnd.revision,
    decide: decideByCount("all", /* ifAny */ "deaf", /* ifNone */ noEventsVerdict),
  };
}
