import type { Finding } from "../../faults/search/index.ts";
import { EXTENDED_WAIT_MS } from "./limits.ts";
import type { Testbed } from "./testbed.ts";
import type { LateOutcome } from "./types.ts";

// In `trimast try`, the controller under test must reach the expected state within a recovery timeout after each
// injected fault. If it does not, the run may wait once more, for much longer. A controller that recovers in that time
// is reported as late rather than broken.

/** Distinguishes a controller that is slow to recover from one that never does, by waiting beyond the recovery timeout. */
export class ExtendedWait {
  /** Describes the run's first late recovery, if there was one. */
  lateOutcome: LateOutcome | undefined;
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

  /** Call this whenever a failure is still present after the recovery timeout. Returns whether the caller should keep waiting. */
  startOrContinue(finding: Finding): boolean {
    if (this.#currentWait === undefined) return this.#startIfWorthWaiting(finding);
    if (this.isRunning) return true;
    // The extended wait has expired too.
    this.#testbed.persistentFinding = this.#currentWait.finding;
    return false;
  }

  #startIfWorthWaiting(finding: Finding): boolean {
    if (!this.#isWorthWaiting(finding)) return false;
    this.#currentWait = { finding, untilMs: this.#testbed.nowMs + EXTENDED_WAIT_MS };
    this.totalExtensionMs += EXTENDED_WAIT_MS;
    // A run that has detected a failure is worth finishing, so `--time-limit` no longer aborts it.
    this.#testbed.obeysTimeLimit = false;
    this.#testbed.log.add("alarm", `${finding.text}\nwaiting longer to see whether the controller recovers`);
    return true;
  }

  /** Call this when the expected state has been reached. The recovery is measured from `sinceMs`, a `performance.now()` time. */
  recordRecovery({
    step,
    sinceMs,
    isAfterFault,
  }: {
    readonly step: number;
    readonly sinceMs: number;
    readonly isAfterFault: boolean;
  }): void {
    if (this.#currentWait === undefined) return;
    const { finding } = this.#currentWait;
    // Only a delay that a fault may have caused is reported.
    if (isAfterFault) this.lateOutcome ??= { kind: "late", finding, step, healedMs: Math.round(performance.now() - sinceMs) };
    this.#currentWait = undefined;
    this.#testbed.log.add("alarm", "the controller has recovered");
  }
}
