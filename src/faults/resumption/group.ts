import { REOPEN_WITHOUT_FAULT_MS, SUCCESSOR_AMBIGUITY_MS } from "./limits.js";
import { findBestPredecessor, isExactMatch } from "./ranking.js";
import { type Read, ReadHistory } from "./read-history.js";
import { type EndedWatch, isEndedByFault, type Watch, type WatchOpening } from "./watch.js";

// Works out which new watch resumes which ended one, so that a chaos run (a test that injects faults into the servers) can
// check that clients resume their watches correctly. Neither the etcd nor the Kubernetes protocol links the two watches,
// so they are matched by user, watched keys (the scope), revision and time. The ended watch is called the predecessor,
// and the new one its successor.

/** A watch that has ended, and the one that continues it. */
export interface ResumptionPair {
  readonly ended: EndedWatch;
  readonly successor: Watch;
  /** This is set if the successor may belong to another client that authenticates as the same user. */
  isAmbiguous: boolean;
}

/** Holds the watches of one user with one scope, and pairs each new watch with the ended watch that it most likely resumes. */
export class WatchGroup {
  /** Describes how the group's first watch was opened, which identifies the user and the scope. */
  readonly firstOpening: WatchOpening;
  /** Ended watches that have no successor yet. */
  awaitingSuccessor: EndedWatch[] = [];
  /** A client may catch up with a read of the group's keys instead of resuming at its last revision. */
  readonly reads = new ReadHistory();
  /**
   * The last time at which this group got a new watch whose predecessor is absent or uncertain. The predecessor may be in another
   * group: a client that watched "/a/b" may come back with a watch of "/a/". Its old watch must then not be reported as never resumed.
   */
  lastUnpairedOpeningMs = Number.NEGATIVE_INFINITY;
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

  constructor(opening: WatchOpening) {
    this.firstOpening = opening;
  }

  get isIdle(): boolean {
    return this.#openCount + this.awaitingSuccessor.length + this.#pairs.length + this.#unmatched.length === 0;
  }

  open(watch: Watch): void {
    this.reads.onWatchOpened(watch.opening.atMs);
    this.#openCount++;
    this.#unmatched.push(watch);
  }
  close(watch: EndedWatch): void {
    this.#openCount--;
    this.awaitingSuccessor.push(watch);
  }
  recordRead(read: Read): void {
    this.reads.add(read, this.#openCount > 0);
  }

  /**
   * Finds the predecessors of the new watches, and returns the pairs that no later event can change. Call this only while
   * no fault is active, because during a fault a server may report late that a watch has ended.
   */
  matchPending(nowMs: number): readonly ResumptionPair[] {
    for (const watch of this.#unmatched.splice(0)) this.#match(watch);
    this.#dropAbandoned(nowMs);
    const settled = this.#pairs.filter((pair) => !isRecent(pair, nowMs));
    this.#pairs = this.#pairs.slice(settled.length);
    return settled;
  }

  /** Stops waiting for the successors of watches that ended without a fault and were not reopened in time. */
  #dropAbandoned(nowMs: number): void {
    this.awaitingSuccessor = this.awaitingSuccessor.filter(
      (watch) => isEndedByFault(watch) || watch.end.atMs + REOPEN_WITHOUT_FAULT_MS >= nowMs,
    );
  }

  #match(newWatch: Watch): void {
    const { atMs } = newWatch.opening;
    this.#dropAbandoned(atMs);
    const candidates = this.awaitingSuccessor.filter(
      (watch) => watch !== newWatch && watch.end.earliestReopenMs <= atMs && watch.opening.atMs <= atMs,
    );
    const ended = findBestPredecessor(candidates, newWatch);
    if (ended === undefined) return this.#onUnpairedOpening(atMs);

    // Suppose that a fault ended watch A, and the client closed watch B on purpose. If the new watch follows A, the client has resumed.
    // If it follows B, the client has failed to resume A. So the choice matters if a fault ended only some of the candidates.
    const hasConflictingCandidate = candidates.some((other) => other.end.atMs < atMs && isEndedByFault(other) !== isEndedByFault(ended));
    if (hasConflictingCandidate) this.lastUnpairedOpeningMs = atMs;
    this.#link(ended, newWatch);

    const isReopenedLate = atMs - ended.end.atMs > ended.reopenTimeoutMs;
    const isOtherSoftware = ended.opening.client !== newWatch.opening.client;
    const isDoubtful = hasConflictingCandidate || isReopenedLate || isOtherSoftware;
    // A watch that continues at exactly the old one's revision, from the same software, removes the doubt.
    this.#pairs.push({ ended, successor: newWatch, isAmbiguous: isDoubtful && !isExactMatch(ended, newWatch) });
  }

  #link(ended: EndedWatch, successor: Watch): void {
    if (ended.end.how === "by the client" && ended.end.faultIndex === undefined) this.reopensWatchesRoutinely = true;
    ended.successor = successor;
    successor.isResumedAfterFault = isEndedByFault(ended);
    this.awaitingSuccessor.splice(this.awaitingSuccessor.indexOf(ended), 1);
  }

  /**
   * If A ends and then B and C are opened, B is paired with A, and C is left over. Yet C may be A's real successor, so the recent pairs
   * become ambiguous, except for exact matches.
   */
  #onUnpairedOpening(atMs: number): void {
    this.lastUnpairedOpeningMs = atMs;
    for (const pair of this.#pairs) if (isRecent(pair, atMs) && !isExactMatch(pair.ended, pair.successor)) pair.isAmbiguous = true;
  }
}

const isRecent = ({ successor }: ResumptionPair, nowMs: number): boolean => successor.opening.atMs + SUCCESSOR_AMBIGUITY_MS >= nowMs;
