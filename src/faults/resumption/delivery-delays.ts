import type { CommitTimes } from "./commit-times.ts";
import type { Read } from "./read-history.ts";
import { faultIndexesDuring } from "./termination.ts";
import type { EndedWatch, FaultSpan, LateEvent, Watch } from "./watch.ts";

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

/** Describes how a client got from an ended watch to its successor. */
export interface Reconnection {
  readonly ended: EndedWatch;
  readonly successor: Watch;
  /** The ended watch had delivered all events up to this revision. */
  readonly caughtUpRevision: number;
  /** These are the complete reads with which the client may have caught up. */
  readonly reads: readonly Read[];
}

export class DeliveryDelays {
  /** For each fault's index, this has the longest wait of each client for each resource. An uncertain wait does not displace a certain one. */
  readonly #longestByFault = new Map<number, Map<string, LateEvent>>();
  readonly #faults: () => readonly FaultSpan[];
  readonly #commits: CommitTimes;

  constructor(faults: () => readonly FaultSpan[], commits: CommitTimes) {
    this.#faults = faults;
    this.#commits = commits;
  }

  get lateEventsByFault(): ReadonlyMap<number, readonly LateEvent[]> {
    return new Map([...this.#longestByFault].map(([faultIndex, byClient]) => [faultIndex, [...byClient.values()]]));
  }

  /** Stores on `watch` the delay of an event that the master sent at `sentMs`. */
  recordDelivery(watch: Watch, revision: number, sentMs: number): void {
    // A watch may request old events. The client has been waiting for those only since it opened the watch.
    const dueMs = Math.max(this.#commits.estimateCommitMs(revision), watch.opening.atMs);
    const event = { watch: watch.opening, journal: watch.journal, dueMs, heldUntilMs: sentMs, sentMs, isCertain: true };
    for (const faultIndex of this.#listFaultsDuring(event)) keepLongest(watch.lateEventsByFault, faultIndex, event);
  }

  /**
   * Records a reconnection's delay. The successor may leave a gap, for example if the client starts it at the store's current revision.
   * `firstRevisionInGap` is then the revision of the first event that neither watch delivers, or undefined if there is no such event.
   */
  recordReconnection({ ended, successor, caughtUpRevision, reads }: Reconnection, firstRevisionInGap: number | undefined): void {
    const { startRevision, firstEvent, opening } = successor;
    const recordWait = (revision: number, sentMs: number): void => {
      // The successor may repeat events that the client already has. The client was waiting only for later revisions.
      const dueMs = this.#commits.estimateCommitMs(Math.max(revision, caughtUpRevision + 1));
      const event = { watch: opening, journal: undefined, dueMs, heldUntilMs: ended.end.atMs, sentMs, isCertain: true };
      for (const faultIndex of this.#listFaultsDuring(event)) this.#add(faultIndex, event);
    };

    // The successor delivers only the events after `startRevision`.
    const leavesGap = startRevision > caughtUpRevision;
    if (!leavesGap && firstEvent !== undefined) recordWait(firstEvent.revision, firstEvent.atMs);
    // An event in the gap is never delivered. The wait ends with the read that shows it, or else when the client has reconnected.
    if (leavesGap && firstRevisionInGap !== undefined)
      recordWait(firstRevisionInGap, reads.find(({ revision }) => revision >= firstRevisionInGap)?.atMs ?? opening.atMs);
  }

  /** Adds the delays that are stored on a watch to the result. Call this after the watch has ended, or at the end of the run. */
  addToTotals({ lateEventsByFault, end, successor }: Watch): void {
    // `end.atMs` is when the master saw the watch end. If the successor was opened earlier, the master was serving a client that had left.
    const hadClientLeft = end !== undefined && successor !== undefined && successor.opening.atMs < end.atMs;
    // A master that wakes from a pause may send events before it reads that its client has long closed the watch.
    const mayHaveLeft = end?.how === "by the client" && end.faultSpan?.isPause === true;
    for (const [faultIndex, event] of lateEventsByFault) {
      const didFaultEndWatch = faultIndex === end?.faultIndex;
      if (hadClientLeft && didFaultEndWatch) continue;
      this.#add(faultIndex, mayHaveLeft && didFaultEndWatch ? { ...event, isCertain: false } : event);
    }
  }

  #add(faultIndex: number, event: LateEvent): void {
    const byClient = this.#longestByFault.get(faultIndex) ?? new Map<string, LateEvent>();
    this.#longestByFault.set(faultIndex, byClient);
    const { side, user, resource } = event.watch;
    keepLongest(byClient, [side, user, resource, event.isCertain].join("\n"), event);
  }

  /** The whole wait counts for every fault that overlaps it. */
  #listFaultsDuring({ dueMs, sentMs }: LateEvent): readonly number[] {
    return dueMs > sentMs ? [] : faultIndexesDuring(this.#faults(), dueMs, sentMs);
  }
}

export const delayOf = ({ dueMs, sentMs }: LateEvent): number => sentMs - dueMs;

function keepLongest<Key>(longest: Map<Key, LateEvent>, key: Key, event: LateEvent): void {
  const existing = longest.get(key);
  if (existing === undefined || delayOf(event) > delayOf(existing)) longest.set(key, event);
}
