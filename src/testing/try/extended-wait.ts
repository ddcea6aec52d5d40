import type { Finding } from "../../faults/search/index.js";
import { EXTENDED_WAIT_MS } from "./limits.js";
import type { Testbed } from "./testbed.js";
import type { LateOutcome } from "./types.js";

// In `trimast try`, the controller under test must reach the expected state within a recovery timeout after each
// injected fault. If it does not, the run may wait once more, for much longer. A controller that recovers in that time
// is reported as late rather than broken.

/** Distinguishes a controller that is slow to recover from one that never does, by waiting beyond the recovery timeout. */
export class ExtendedWait {
  /** Describes the run's first late recovery: the failure, the test step, and how long the recovery took (`healedMs`). */
  late: LateOutcome | undefined;
  /** The sum of all extended waits in this run, by which its deadlines are postponed. */
  totalExtensionMs = 0;
  readonly #testbed: Testbed;
  readonly #isWorthWaiting: (finding: Finding) => boolean;
  #currentWait: { readonly finding: Finding; readonly untilMs: number } | undefined;

  constructor(testbed: Testbed, isWorthWaiting: (finding: Finding) => boolean) {
    this.#testbed = testbed;
    this.#isWorthWaiting = isWorthWaiting;
  }

  get isRunning(): boolean {
    return this.#currentWait !== undefined && this.#testbed.nowMs <= this.#currentWait.untilMs;
  }
  /** Returns the full length of the current failure's extended wait, even if it is still running, or 0 if there is none. */
  get currentExtensionMs(): number {
    return this.#currentWait === undefined ? 0 : EXTENDED_WAIT_MS;
  }

  /**
   * Starts an extended wait for a new failure (`finding`) if `isWorthWaiting` allows it. From then on, the overall time
   * limit no longer aborts the run. Returns whether the caller should keep waiting.
   */
  startOrContinue(finding: Finding): boolean {
    // The extended wait has expired, so record that this failure is permanent.
    if (this.#currentWait !== undefined && !this.isRunning) this.#testbed.persistentFinding = this.#currentWait.finding;
    if (this.#currentWait !== undefined || !this.#isWorthWaiting(finding)) return this.isRunning;
    this.#currentWait = { finding, untilMs: this.#testbed.nowMs + EXTENDED_WAIT_MS };
    this.totalExtensionMs += EXTENDED_WAIT_MS;
    this.#testbed.obeysTimeLimit = false;
    // "alarm" is the label of failure reports in the run's log.
    this.#testbed.log.add("alarm", `${finding.text}\nwaiting longer to see whether the controller recovers`);
    return true;
  }
  /**
   * Call this when the expected state has been reached. `cause` gives the test step, and the `performance.now()` time from
   * which the recovery is measured. It is undefined if no fault has been injected yet, and the recovery is then not reported as late.
   */
  recordRecovery(cause: { readonly step: number; readonly sinceMs: number } | undefined): void {
    if (this.#currentWait === undefined) return;
    const { finding } = this.#currentWait;
    if (cause !== undefined)
      this.late ??= { kind: "late", finding, step: cause.step, healedMs: Math.round(performance.now() - cause.sinceMs) };
    this.#currentWait = undefined;
    this.#testbed.log.add("alarm", "the controller has recovered");
  }
}
