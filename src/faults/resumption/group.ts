import { REFUSAL_MS, REOPEN_WITHOUT_FAULT_MS, SUCCESSOR_AMBIGUITY_MS } from "./limits.ts";
import { findBestPredecessor, isExactMatch } from "./ranking.ts";
import { ReadHistory } from "./read-history.ts";
import {
  type EndedWatch,
  type FaultSpan,
  findReopenDeadlineMs,
  isEndedByFault,
  isRefused,
  type Watch,
  type WatchOpening,
} from "./watch.ts";

// A chaos run injects faults into the servers, and checks in their logs that clients resume their watches correctly. A client resumes an
// ended watch (the predecessor) by opening a new one (the successor). Neither the etcd nor the Kubernetes protocol links the two, so
// this module infers the pairs:
//
// 1. Watches are grouped by their authenticated user and their watched keys. Several clients may share a user, and thus a group.
// 2. Each new watch is paired with the ended watch of its group that fits best, by revision and time.
// 3. A pair that may be wrong is marked as ambiguous, so that no client is blamed for it. An exact match is never ambiguous: the new
//    watch has continued at exactly the revision that the predecessor had reached.
// 4. A pair becomes final `SUCCESSOR_AMBIGUITY_MS` after its successor was opened, and is then returned to the caller for checking.

/** A watch that has ended, and the one that continues it. */
export interface ResumptionPair {
  readonly ended: EndedWatch;
  readonly successor: Watch;
  /** This is set if the successor may belong to another client that authenticates as the same user. */
  isAmbiguous: boolean;
}

/** Holds the watches of one user on one set of keys. */
export class WatchGroup {
  /** The log entry that opened the group's first watch. It identifies the user and the keys. */
  readonly firstOpening: WatchOpening;
  /** Ended watches that have no successor yet. */
  awaitingSuccessor: EndedWatch[] = [];
  /** The user's reads of the group's keys. A client may catch up with a read instead of resuming at its last revision. */
  readonly reads = new ReadHistory();
  /**
   * The last time at which a watch was opened that either had no predecessor in this group, or could not be paired with certainty.
   * The caller uses it to recognize resumptions across groups, as when a client that watched "/a/b" comes back with a watch of "/a/".
   */
  lastUnpairedOpeningMs = Number.NEGATIVE_INFINITY;
  /** The last watch that was refused, because its history was gone. */
  lastRefusal: WatchOpening | undefined;
  readonly #faults: () => readonly FaultSpan[];
  /** The watches that were opened since the last call of `matchPending`. */
  #newWatches: Watch[] = [];
  /** The pairs that are not final yet, oldest first. */
  #pairs: ResumptionPair[] = [];
  #openCount = 0;
  /** The open watches that may each have replaced several ended ones. */
  #established: Watch[] = [];
  /** This is the newest event that any of the watches was sent. */
  #newestSentRevision = 0;

  constructor(opening: WatchOpening, faults: () => readonly FaultSpan[]) {
    this.#faults = faults;
    this.firstOpening = opening;
  }

  get isIdle(): boolean {
    return this.#openCount + this.awaitingSuccessor.length + this.#pairs.length + this.#newWatches.length === 0;
  }

  open(watch: Watch): void {
    this.#openCount++;
    this.#newWatches.push(watch);
    watch.newestSentInGroup = this.#newestSentRevision;
  }
  recordSent(revision: number): void {
    this.#newestSentRevision = Math.max(revision, this.#newestSentRevision);
  }
  close(watch: EndedWatch): void {
    this.#openCount--;
    // A refused watch resumes nothing, so its predecessor still waits for a successor.
    if (isRefused(watch)) {
      this.#newWatches = this.#newWatches.filter((other) => other !== watch);
      this.lastRefusal = watch.opening;
    } else this.awaitingSuccessor.push(watch);
  }

  /**
   * Pairs the new watches with their predecessors, and then removes and returns the final pairs. Call this only while no fault is
   * active, because during a fault a server may report late that a watch has ended.
   */
  matchPending(nowMs: number): readonly ResumptionPair[] {
    // The newest watches may still be refused.
    const acceptedCount = this.#newWatches.filter(({ opening }) => opening.atMs + REFUSAL_MS <= nowMs).length;
    for (const watch of this.#newWatches.splice(0, acceptedCount)) {
      this.#established = this.#established.filter(({ end }) => end === undefined || end.atMs > watch.opening.atMs);
      this.#pairWithPredecessor(watch);
      const pair = this.#pairs.at(-1);
      // A watch that continues exactly one predecessor has replaced no others.
      if (pair?.successor !== watch || !isExactMatch(pair.ended, watch)) this.#established.push(watch);
    }
    this.#dropAbandoned(nowMs - REFUSAL_MS);
    const finalPairs = this.#pairs.filter((pair) => !isRecent(pair, nowMs));
    this.#pairs = this.#pairs.slice(finalPairs.length);
    return finalPairs;
  }

  /** Stops waiting for the successors of watches that ended without a fault and were not reopened in time. */
  #dropAbandoned(nowMs: number): void {
    this.awaitingSuccessor = this.awaitingSuccessor.filter(
      (watch) => isEndedByFault(watch) || watch.end.atMs + REOPEN_WITHOUT_FAULT_MS >= nowMs,
    );
  }

  #pairWithPredecessor(newWatch: Watch): void {
    const openedMs = newWatch.opening.atMs;
    this.#dropAbandoned(openedMs);
    // A predecessor must have ended before the new watch was opened. Servers notice a disconnection late, so this compares with the
    // earliest time at which the client may have reconnected. The new watch is itself in this list if it has already ended.
    const candidates = this.awaitingSuccessor.filter(
      (watch) => watch !== newWatch && watch.end.earliestReopenMs <= openedMs && watch.opening.atMs <= openedMs,
    );
    const ended = findBestPredecessor(candidates, newWatch);
    if (ended === undefined) return this.#onUnpairedOpening(openedMs);

    // A client has to resume only the watches that a fault ended. If a fault ended one candidate but not another, picking the wrong one
    // would change the test's result. The watches are still paired, but the new one may also be resuming a watch of another group.
    const hasMixedCauses = candidates.some((other) => other.end.atMs < openedMs && isEndedByFault(other) !== isEndedByFault(ended));
    if (hasMixedCauses) this.lastUnpairedOpeningMs = openedMs;
    this.#link(ended, newWatch);

    const isReopenedLate = openedMs > findReopenDeadlineMs(ended, this.#faults());
    // A client that leaks watches replaces several ended ones with a single new one. Its later watches then resume none of the others.
    const wasReplaced = this.#established.some(
      ({ opening }) => opening.atMs >= ended.end.atMs && opening.atMs + SUCCESSOR_AMBIGUITY_MS < openedMs,
    );
    const mayBeWrongPair = hasMixedCauses || isReopenedLate || wasReplaced;
    this.#pairs.push({ ended, successor: newWatch, isAmbiguous: mayBeWrongPair && !isExactMatch(ended, newWatch) });
  }

  #link(ended: EndedWatch, successor: Watch): void {
    ended.successor = successor;
    successor.isResumedAfterFault = isEndedByFault(ended);
    this.awaitingSuccessor.splice(this.awaitingSuccessor.indexOf(ended), 1);
  }

  /**
   * Handles a new watch that has no predecessor. Suppose that watch A ends, and then B and C are opened. B is paired with A, and C is
   * left over. Yet C may be A's real successor, so the recent pairs become ambiguous.
   */
  #onUnpairedOpening(atMs: number): void {
    this.lastUnpairedOpeningMs = atMs;
    for (const pair of this.#pairs) if (isRecent(pair, atMs) && !isExactMatch(pair.ended, pair.successor)) pair.isAmbiguous = true;
  }
}

const isRecent = ({ successor }: ResumptionPair, nowMs: number): boolean => successor.opening.atMs + SUCCESSOR_AMBIGUITY_MS >= nowMs;
