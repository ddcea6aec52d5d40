import type { ReadCoverage } from "../table/index.js";
import { READ_AFTER_OPEN_MS, RECENT_READS_MAX, REOPEN_WITHOUT_FAULT_MS, SUCCESSOR_AMBIGUITY_MS } from "./limits.js";
import { type EndedWatch, isEndedByFault, type Watch, type WatchOpening } from "./watch.js";

// Works out which new watch resumes which ended one, so that a chaos run can check that clients resume their watches
// correctly. The protocols do not link the two, so they are matched by user, watched keys (the scope), revision and
// time.

/** A get, list or range request for the watched keys. It is partial if it may have returned only some of them. */
export interface Read extends Pick<ReadCoverage, "revision" | "isPartial"> {
  readonly atMs: number;
}

/** A watch that has ended, and the one that continues it. */
export interface ResumptionPair {
  readonly ended: EndedWatch;
  readonly next: Watch;
  /** This is set if `next` may belong to another client of the same user. */
  isAmbiguous: boolean;
}

/** The rank of a watch that was opened by different client software. It is worse than any other rank. */
const OTHER_CLIENT_RANK = 6;

/**
 * Ranks a new watch that starts after revision `after`. `sent` is the revision of the old watch's last event, and
 * `position` that of its last event or bookmark. Returns 0 if the new watch continues at either, 1 if it starts at
 * another revision before `position`, and otherwise 2.
 */
function rankRevision(after: number | undefined, sent: number | undefined, position: number): number {
  if (after === undefined || after > position) return 2;
  return after === sent || after === position ? 0 : 1;
}

/**
 * A lower rank is a better match. The start revision matters most, and then whether the old watch ended before the new
 * one opened.
 */
function rankMatch(ended: EndedWatch, { opening: { after, atMs, client } }: Watch): number {
  if (ended.opening.client !== client) return OTHER_CLIENT_RANK;
  const { sent, position } = ended.progressAt(atMs);
  return 2 * rankRevision(after, sent, position) + Number(ended.end.atMs > atMs);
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
const isExactMatch = (ended: EndedWatch, next: Watch): boolean => rankMatch(ended, next) < 2;

/** Holds the watches of one user with one scope. They have no identity, so each opening is paired with the likeliest end. */
export class WatchGroup {
  /** The group's first opening, which identifies the user and the scope. */
  readonly firstOpening: WatchOpening;
  /** Ended watches that have no successor yet. */
  awaitingSuccessor: EndedWatch[] = [];
  /** Holds the latest reads of the group's keys. */
  readonly reads: Read[] = [];
  /** Reads up to this time were removed from `reads` to limit its size. */
  readsDroppedUntilMs = Number.NEGATIVE_INFINITY;
  /** The last time at which a watch was opened whose predecessor is absent or uncertain. */
  unrelatedOpeningMs = Number.NEGATIVE_INFINITY;
  /** The time of the latest read that looks like polling: it came long after the last opening, while a watch was open. */
  polledMs = Number.NEGATIVE_INFINITY;
  /** The user has reopened a watch without any fault, so an end during a fault was not necessarily caused by it. */
  reopensWatchesRoutinely = false;
  #unmatched: Watch[] = [];
  #pairs: ResumptionPair[] = [];
  #openCount = 0;
  #openedMs = 0;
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
    this.#openedMs = atMs;
    this.#unmatched.push(watch);
  }
  close(watch: EndedWatch): void {
    this.#openCount--;
    this.awaitingSuccessor.push(watch);
  }
  recordRead(read: Read): void {
    this.#confirmPoll(read.atMs);
    if (this.#openCount > 0 && read.atMs - this.#openedMs > READ_AFTER_OPEN_MS) this.#possiblePollMs ??= read.atMs;
    this.reads.push(read);
    if (this.reads.length > RECENT_READS_MAX)
      this.readsDroppedUntilMs = this.reads.splice(0, RECENT_READS_MAX / 2).at(-1)?.atMs ?? read.atMs;
  }

  /** Matches the new openings. Call it between two faults, when all ends are known. Returns the pairs that no later event can change. */
  matchPending(nowMs: number): readonly ResumptionPair[] {
    for (const watch of this.#unmatched.splice(0)) this.#match(watch);
    this.#dropAbandoned(nowMs);
    const settled = this.#pairs.filter(({ next }) => next.opening.atMs + SUCCESSOR_AMBIGUITY_MS < nowMs);
    this.#pairs = this.#pairs.slice(settled.length);
    return settled;
  }

  #confirmPoll(atMs: number): void {
    if (this.#possiblePollMs === undefined || atMs - this.#possiblePollMs <= READ_AFTER_OPEN_MS) return;
    this.polledMs = this.#possiblePollMs;
    this.#possiblePollMs = undefined;
  }
  #dropAbandoned(nowMs: number): void {
    this.awaitingSuccessor = this.awaitingSuccessor.filter(
      (watch) => isEndedByFault(watch) || watch.end.atMs + REOPEN_WITHOUT_FAULT_MS >= nowMs,
    );
  }

  #match(next: Watch): void {
    const { atMs } = next.opening;
    this.#dropAbandoned(atMs);
    // `end.fromMs` is the earliest time at which the client may have given up the old watch.
    const candidates = this.awaitingSuccessor.filter((watch) => watch !== next && watch.end.fromMs <= atMs && watch.opening.atMs <= atMs);
    const ended = findBestPredecessor(candidates, next);
    if (ended === undefined) {
      this.unrelatedOpeningMs = atMs;
      for (const pair of this.#pairs) {
        const isRecent = pair.next.opening.atMs + SUCCESSOR_AMBIGUITY_MS >= atMs;
        if (isRecent && !isExactMatch(pair.ended, pair.next)) pair.isAmbiguous = true;
      }
      return;
    }
    // Another candidate matters only if it disagrees with the best one on whether a fault ended the watch.
    const hasConflictingCandidate = candidates.some((other) => other.end.atMs < atMs && isEndedByFault(other) !== isEndedByFault(ended));
    if (hasConflictingCandidate) this.unrelatedOpeningMs = atMs;
    if (ended.end.how === "by the client" && ended.end.fault === undefined) this.reopensWatchesRoutinely = true;
    ended.successor = next;
    next.followsFault = isEndedByFault(ended);
    this.awaitingSuccessor.splice(this.awaitingSuccessor.indexOf(ended), 1);
    const isDoubtful =
      hasConflictingCandidate || atMs - ended.end.atMs > ended.reopenTimeoutMs || ended.opening.client !== next.opening.client;
    this.#pairs.push({ ended, next, isAmbiguous: isDoubtful && !isExactMatch(ended, next) });
  }
}
