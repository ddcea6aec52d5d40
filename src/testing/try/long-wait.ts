import type { Finding } from "../../faults/search/index.js";
import { LONG_WAIT_MS } from "./limits.js";
import type { Stage } from "./stage.js";
import type { LateOutcome } from "./types.js";

// In `trimast try`, the controller under test ("the program") has a limited time after a fault, the patience, to reach
// the expected state. Otherwise it raises an alarm (a `Finding`). The run may then wait once more, for much longer: if
// the alarm heals in that time, the program is reported as late rather than broken.

/** Distinguishes a program that is slow to recover from one that never does, by waiting beyond the patience. */
export class LongWait {
  /** The first alarm of the run that has healed. */
  late: LateOutcome | undefined;
  /** The run's deadlines are extended by this much. */
  grantedMs = 0;
  readonly #stage: Stage;
  readonly #isWorthWaiting: (finding: Finding) => boolean;
  #currentWait: { readonly finding: Finding; readonly untilMs: number } | undefined;

  constructor(stage: Stage, isWorthWaiting: (finding: Finding) => boolean) {
    this.#stage = stage;
    this.#isWorthWaiting = isWorthWaiting;
  }

  get isRunning(): boolean {
    return this.#currentWait !== undefined && this.#stage.nowMs <= this.#currentWait.untilMs;
  }
  /** Returns the extra time that the current alarm has had beyond the patience. It is valid once the wait is over. */
  get spentMs(): number {
    return this.#currentWait === undefined ? 0 : LONG_WAIT_MS;
  }

  /** Starts waiting for a new alarm if that is worthwhile, after which the time limit no longer stops the run. Returns whether the wait continues. */
  startOrContinue(finding: Finding): boolean {
    if (this.#currentWait !== undefined && !this.isRunning) this.#stage.lastingAlarm = this.#currentWait.finding;
    if (this.#currentWait !== undefined || !this.#isWorthWaiting(finding)) return this.isRunning;
    this.#currentWait = { finding, untilMs: this.#stage.nowMs + LONG_WAIT_MS };
    this.grantedMs += LONG_WAIT_MS;
    this.#stage.isStoppable = false;
    this.#stage.log.add("alarm", `${finding.text}\nwaiting for it to heal`);
    return true;
  }
  /**
   * Call this when a wait has succeeded. `sinceMs` is in real time, which the program's own timers follow. Without `delay`, the alarm is
   * not reported as late.
   */
  recordHealed(delay: { readonly step: number; readonly sinceMs: number } | undefined): void {
    if (this.#currentWait === undefined) return;
    const { finding } = this.#currentWait;
    if (delay !== undefined)
      this.late ??= { kind: "late", finding, step: delay.step, healedMs: Math.round(performance.now() - delay.sinceMs) };
    this.#currentWait = undefined;
    this.#stage.log.add("alarm", "it has healed");
  }
}
