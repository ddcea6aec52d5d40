import type { CommitTimes } from "./commit-times.js";
import { IN_FLIGHT_MS } from "./limits.js";
import { faultIndexesDuring } from "./termination.js";
import type { FaultSpan, LateEvent, Watch } from "./watch.js";

// `trimast run --chaos` kills, pauses and partitions masters (control-plane processes) while the user's program watches the cluster.
// For each of these faults, this file finds the longest delay: the time that a client had to wait for an event after its commit.
//
// A client waits in two situations:
// - An open watch delivers the event late (`recordDelivery`).
// - The fault ends the watch, and the client needs time to open a new watch, called the successor (`recordReconnection`).
//
// Deliveries are taken from the masters' logs, which can show events that no client received. For example, a master that wakes from a
// pause may send events to a client that has already moved to another master. So the delays of deliveries are first stored on each
// watch, and `addToTotals` later decides which of them count.

export class DeliveryDelays {
  /** The result: the longest delay of any watch during each fault. The key is the fault's index in the run's list of faults. */
  readonly longestByFault = new Map<number, LateEvent>();
  readonly #faults: () => readonly FaultSpan[];
  readonly #commits: CommitTimes;

  constructor(faults: () => readonly FaultSpan[], commits: CommitTimes) {
    this.#faults = faults;
    this.#commits = commits;
  }

  /** Stores on `watch` the delay of an event that the master sent at `sentMs`. */
  recordDelivery(watch: Watch, revision: number, sentMs: number): void {
    // A watch may request old events. The client has been waiting for those only since it opened the watch.
    const waitingSinceMs = Math.max(this.#commits.estimateCommitMs(revision), watch.opening.atMs);
    this.#recordDelay(watch.lateEventsByFault, { watch: watch.opening, journal: watch.journal, dueMs: waitingSinceMs, sentMs });
  }

  /**
   * Records a reconnection's delay directly in `longestByFault`. The old watch had delivered all events up to `caughtUpRevision`.
   *
   * The successor may leave a gap, for example if the client starts it at the store's current revision. `firstRevisionInGap` is then
   * the revision of the first event that neither watch delivers, or undefined if there is no such event.
   */
  recordReconnection(successor: Watch, caughtUpRevision: number, firstRevisionInGap: number | undefined): void {
    const recordWait = (revision: number, untilMs: number): void => {
      // The successor may repeat events that the client already has. The client was waiting only for later revisions.
      const commitMs = this.#commits.estimateCommitMs(Math.max(revision, caughtUpRevision + 1));
      this.#recordDelay(this.longestByFault, { watch: successor.opening, journal: undefined, dueMs: commitMs, sentMs: untilMs });
    };

    const { startRevision, firstEvent, opening } = successor;
    // The successor delivers only the events after `startRevision`.
    const leavesGap = startRevision > caughtUpRevision;
    if (leavesGap) {
      // An event in the gap has no delivery time, so the wait is taken to end when the client has reconnected.
      if (firstRevisionInGap !== undefined) recordWait(firstRevisionInGap, opening.atMs);
    } else if (firstEvent !== undefined) recordWait(firstEvent.revision, firstEvent.atMs);
  }

  /** Merges the delays that are stored on a watch into `longestByFault`. Call this after the watch has ended, or at the end of the run. */
  addToTotals({ lateEventsByFault, end, successor }: Watch): void {
    // `end.atMs` is when the master saw the watch end. If the successor was opened earlier, the master was serving a client that had left.
    const hadClientLeft = end !== undefined && successor !== undefined && successor.opening.atMs < end.atMs;
    for (const [faultIndex, event] of lateEventsByFault) {
      const didFaultEndWatch = faultIndex === end?.faultIndex;
      if ((hadClientLeft || mayHaveLeftUnnoticed(end, event)) && didFaultEndWatch) continue;
      keepLongest(this.longestByFault, faultIndex, event);
    }
  }

  /** Attributes the whole wait to every fault that overlaps it. */
  #recordDelay(longestByFault: Map<number, LateEvent>, event: LateEvent): void {
    if (event.dueMs > event.sentMs) return;
    for (const faultIndex of faultIndexesDuring(this.#faults(), event.dueMs, event.sentMs)) keepLongest(longestByFault, faultIndex, event);
  }
}

/**
 * A master that wakes from a pause can send the events that it already had before it reads that its client has closed the watch. Later
 * events must be replicated first, so a client that gets those was still waiting, as one does that closes its watch once a lock is free.
 */
const mayHaveLeftUnnoticed = (end: Watch["end"], { dueMs }: LateEvent): boolean =>
  end?.how === "by the client" && end.faultSpan?.isPause === true && dueMs < end.faultSpan.startMs + IN_FLIGHT_MS;

export const delayOf = ({ dueMs, sentMs }: LateEvent): number => sentMs - dueMs;

function keepLongest(longest: Map<number, LateEvent>, key: number, event: LateEvent): void {
  const existing = longest.get(key);
  if (existing === undefined || delayOf(event) > delayOf(existing)) longest.set(key, event);
}
