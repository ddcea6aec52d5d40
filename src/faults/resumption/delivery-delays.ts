import type { CommitTimes } from "./commit-times.js";
import { faultIndexesDuring } from "./termination.js";
import type { FaultSpan, Watch } from "./watch.js";

/**
 * Measures how long watch events took from their commit to their delivery during each fault of a chaos run, such as a paused master
 * (control-plane process).
 *
 * Delays are first collected per watch, because some turn out not to count: after a pause, a master may send events to a client that has
 * long since reconnected elsewhere. `addToTotals` later merges the others into `maxMsByFault`.
 */
export class DeliveryDelays {
  /** The key is the index of the fault. */
  readonly maxMsByFault = new Map<number, number>();
  readonly #faults: () => readonly FaultSpan[];
  readonly #commits: CommitTimes;

  constructor(faults: () => readonly FaultSpan[], commits: CommitTimes) {
    this.#faults = faults;
    this.#commits = commits;
  }

  recordDelivery(watch: Watch, revision: number, atMs: number): void {
    // A new watch may request old events, so the time before it was opened does not count.
    const dueMs = Math.max(this.#commits.estimateCommitMs(revision), watch.opening.atMs);
    this.#recordDelay(watch.maxDelayMsByFault, dueMs, atMs);
  }

  /**
   * Records the delay of the first event that a client missed while it reconnected. Suppose that its old watch had delivered everything
   * up to revision 10 (`caughtUpRevision`):
   * - If the new watch starts after 15, an event at 12 (`firstSkippedRevision`) is never delivered. Its delay counts until the new watch
   *   was opened.
   * - If the new watch starts after 10 or earlier, nothing is skipped. The delay counts until that watch delivers its first event.
   */
  recordReconnection(newWatch: Watch, caughtUpRevision: number, firstSkippedRevision: number | undefined): void {
    const record = (revision: number, untilMs: number): void => {
      // The new watch may repeat events that the client already has. The client was waiting only for later revisions.
      const commitMs = this.#commits.estimateCommitMs(Math.max(revision, caughtUpRevision + 1));
      this.#recordDelay(this.maxMsByFault, commitMs, untilMs);
    };

    const { startRevision, firstEvent, opening } = newWatch;
    if (startRevision > caughtUpRevision) {
      if (firstSkippedRevision !== undefined) record(firstSkippedRevision, opening.atMs);
    } else if (firstEvent !== undefined) record(firstEvent.revision, firstEvent.atMs);
  }

  addToTotals({ maxDelayMsByFault, end, successor }: Watch): void {
    // The successor is the watch with which the client resumed this one. If it was opened before the master saw this one end, the delays
    // during the fault that ended this watch do not count.
    const hadClientLeft = end !== undefined && successor !== undefined && successor.opening.atMs < end.atMs;
    for (const [faultIndex, delayMs] of maxDelayMsByFault) {
      if (hadClientLeft && faultIndex === end.faultIndex) continue;
      keepMaximum(this.maxMsByFault, faultIndex, delayMs);
    }
  }

  #recordDelay(maxMsByFault: Map<number, number>, fromMs: number, toMs: number): void {
    if (fromMs > toMs) return;
    for (const faultIndex of faultIndexesDuring(this.#faults(), fromMs, toMs)) keepMaximum(maxMsByFault, faultIndex, toMs - fromMs);
  }
}

function keepMaximum(maxima: Map<number, number>, key: number, value: number): void {
  maxima.set(key, Math.max(maxima.get(key) ?? 0, value));
}
