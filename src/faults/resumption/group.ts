import type { ReadCoverage } from "../table/index.js";
import { READ_AFTER_OPEN_MS, RECENT_READS_MAX, REOPEN_WITHOUT_FAULT_MS, SUCCESSOR_AMBIGUITY_MS } from "./limits.js";
import { type EndedWatch, isEndedByFault, type Watch, type WatchOpening } from "./watch.js";

// Works out which new watch resumes which ended one, so that a chaos run (a test that injects faults into the servers) can
// check that clients resume their watches correctly. Neither the etcd nor the Kubernetes protocol links the two watches,
// so they are matched by user, watched keys (the scope), revision and time. The ended watch is called the predecessor,
// and the new one its successor. A watch's `opening` and `end` describe when and how it was opened and ended.

/** A get, list or range request for the watched keys. It is partial if it may have returned only some of them. */
export interface Read extends Pick<ReadCoverage, "revision" | "isPartial"> {
  readonly atMs: number;
}

/** A watch that has ended, and the one that continues it. */
export interface ResumptionPair {
  readonly ended: EndedWatch;
  readonly next: Watch;
  /** This is set if the match is uncertain: `next` may belong to another client that authenticates as the same user. */
  isAmbiguous: boolean;
}

// A rank says how well a new watch matches an ended one, and a lower rank is a better match:
//
//   0, 1  The new watch continues exactly where the old one stopped.
//   2, 3  It starts at another, earlier revision.
//   4, 5  It starts at a later revision, or requested none.
//   6     It was opened by different client software, according to the request headers.
//
// The even rank applies if the old watch had already ended when the new one was opened, and the odd rank if it was still open.
const EXACT_REVISION_RANK = 0;
const EARLIER_REVISION_RANK = 2;
const LATER_REVISION_RANK = 4;
const OTHER_SOFTWARE_RANK = 6;

/**
 * Ranks a new watch by the revision after which it starts, which is undefined if the client requested none. The other two revisions
 * describe the old watch: `caughtUpRevision` is like `lastEventRevision`, but bookmarks and progress notifications advance it too.
 * A client may correctly continue from either.
 */
function rankRevision(startsAfterRevision: number | undefined, lastEventRevision: number | undefined, caughtUpRevision: number): number {
  if (startsAfterRevision === undefined || startsAfterRevision > caughtUpRevision) return LATER_REVISION_RANK;
  return startsAfterRevision === lastEventRevision || startsAfterRevision === caughtUpRevision
    ? EXACT_REVISION_RANK
    : EARLIER_REVISION_RANK;
}

/** In a watch's `opening`, `client` identifies the client software, and `startsAfterRevision` is the revision after which the watch starts. */
function rankMatch(ended: EndedWatch, { opening: { after, atMs, client } }: Watch): number {
  if (ended.opening.client !== client) return OTHER_SOFTWARE_RANK;
  const { lastEventRevision, caughtUpRevision } = ended.progressAt(atMs);
  const wasStillOpen = ended.end.atMs > atMs;
  return rankRevision(after, lastEventRevision, caughtUpRevision) + (wasStillOpen ? 1 : 0);
}

/** Returns the best match. On a tie, the watch that ended last wins. */
function findBestPredecessor(candidates: readonly EndedWatch[], next: Watch): EndedWatch | undefined {
  let best: { readonly watch: EndedWatch; readonly rank: number } | undefined;
  for (const watch of candidates) {
    const rank = rankMatch(watch, next);
    if (best === undefined || rank < best.rank || (rank === best.rank && watch.end.atMs > best.watch.end.atMs)) best = { watch, rank };
  }
  return best?.watch;
}

/** Returns whether the same client software continued at exactly the revision that the old watch had reached. */
const isExactMatch = (ended: EndedWatch, next: Watch): boolean => rankMatch(ended, next) < EARLIER_REVISION_RANK;

/** Holds the watches of one user with one scope, and pairs each new watch with the ended watch that it most likely resumes. */
export class WatchGroup {
  /** Describes how the group's first watch was opened, which identifies the user and the scope. */
  readonly firstOpening: WatchOpening;
  /** Ended watches that have no successor yet. */
  awaitingSuccessor: EndedWatch[] = [];
  /** Holds the latest reads of the group's keys. A client may catch up with a read instead of resuming at its last revision. */
  readonly reads: Read[] = [];
  /** Reads up to this time were removed from `reads` to limit its size, so it is unknown whether the client read before then. */
  readsDroppedUntilMs = Number.NEGATIVE_INFINITY;
  /**
   * The last time at which a watch was opened whose predecessor is absent or uncertain. Such a watch may replace an ended
   * watch with overlapping keys, so that ended watch must not be reported as never resumed.
   */
  lastUnpairedOpeningMs = Number.NEGATIVE_INFINITY;
  /**
   * The time of the latest read that looks like polling. A read counts as polling if the client already had an open watch, and did not
   * open a watch shortly before or after the read. If a client polls, a read after a fault does not prove that it was catching up.
   */
  lastPollMs = Number.NEGATIVE_INFINITY;
  /**
   * True if the client has closed and reopened a watch while no fault was active. If such a client reopens a watch during a fault, the
   * fault is not necessarily the cause.
   */
  reopensWatchesRoutinely = false;
  /** New watches for which no predecessor has been searched yet. */
  #unmatched: Watch[] = [];
  /** Recent pairs, which a later watch may still make ambiguous. */
  #pairs: ResumptionPair[] = [];
  #openCount = 0;
  #lastOpenedMs = 0;
  /** The time of a read that may be polling. That is confirmed if no watch is opened right after it. */
  #possiblePollMs: number | undefined;

  constructor(opening: WatchOpening) {
    this.firstOpening = opening;
  }

  get isIdle(): boolean {
    return this.#openCount + this.awaitingSuccessor.length + this.#pairs.length + this.#unmatched.length === 0;
  }

  open(watch: Watch): void {
    const { atMs } = watch.opening;
    this.#confirmPoll(atMs);
    this.#possiblePollMs = undefined;
    this.#openCount++;
    this.#lastOpenedMs = atMs;
    this.#unmatched.push(watch);
  }
  close(watch: EndedWatch): void {
    this.#openCount--;
    this.awaitingSuccessor.push(watch);
  }
  recordRead(read: Read): void {
    this.#confirmPoll(read.atMs);
    if (this.#openCount > 0 && read.atMs - this.#lastOpenedMs > READ_AFTER_OPEN_MS) this.#possiblePollMs ??= read.atMs;
    this.reads.push(read);
    if (this.reads.length > RECENT_READS_MAX)
      this.readsDroppedUntilMs = this.reads.splice(0, RECENT_READS_MAX / 2).at(-1)?.atMs ?? read.atMs;
  }

  /**
   * Finds the predecessors of the new watches, and returns the pairs that no later event can change. Call this only while
   * no fault is active, because during a fault a server may report late that a watch has ended.
   */
  matchPending(nowMs: number): readonly ResumptionPair[] {
    for (const watch of this.#unmatched.splice(0)) this.#match(watch);
    this.#dropAbandoned(nowMs);
    const settled = this.#pairs.filter(({ next }) => next.opening.atMs + SUCCESSOR_AMBIGUITY_MS < nowMs);
    this.#pairs = this.#pairs.slice(settled.length);
    return settled;
  }

  #confirmPoll(atMs: number): void {
    if (this.#possiblePollMs === undefined || atMs - this.#possiblePollMs <= READ_AFTER_OPEN_MS) return;
    this.lastPollMs = this.#possiblePollMs;
    this.#possiblePollMs = undefined;
  }
  /** Stops waiting for the successors of watches that ended without a fault and were not reopened in time. */
  #dropAbandoned(nowMs: number): void {
    this.awaitingSuccessor = this.awaitingSuccessor.filter(
      (watch) => isEndedByFault(watch) || watch.end.atMs + REOPEN_WITHOUT_FAULT_MS >= nowMs,
    );
  }

  #match(next: Watch): void {
    const { atMs } = next.opening;
    this.#dropAbandoned(atMs);
    // `end.fromMs` is the earliest time at which the client may have given up the old watch. It can be before `end.atMs`, because a
    // paused server notices a disconnect only when it resumes.
    const candidates = this.awaitingSuccessor.filter((watch) => watch !== next && watch.end.fromMs <= atMs && watch.opening.atMs <= atMs);
    const ended = findBestPredecessor(candidates, next);
    if (ended === undefined) {
      this.lastUnpairedOpeningMs = atMs;
      // A recent pair may have been matched wrongly, and this watch may be the real successor. Only exact matches remain certain.
      for (const pair of this.#pairs) {
        const isRecent = pair.next.opening.atMs + SUCCESSOR_AMBIGUITY_MS >= atMs;
        if (isRecent && !isExactMatch(pair.ended, pair.next)) pair.isAmbiguous = true;
      }
      return;
    }
    // Another candidate matters only if it disagrees with the best one on whether a fault ended the watch.
    const hasConflictingCandidate = candidates.some((other) => other.end.atMs < atMs && isEndedByFault(other) !== isEndedByFault(ended));
    if (hasConflictingCandidate) this.lastUnpairedOpeningMs = atMs;
    if (ended.end.how === "by the client" && ended.end.fault === undefined) this.reopensWatchesRoutinely = true;
    ended.successor = next;
    next.isResumedAfterFault = isEndedByFault(ended);
    this.awaitingSuccessor.splice(this.awaitingSuccessor.indexOf(ended), 1);
    const isReopenedLate = atMs - ended.end.atMs > ended.reopenTimeoutMs;
    const isOtherSoftware = ended.opening.client !== next.opening.client;
    const isAmbiguous = (hasConflictingCandidate || isReopenedLate || isOtherSoftware) && !isExactMatch(ended, next);
    this.#pairs.push({ ended, next, isAmbiguous });
  }
}
