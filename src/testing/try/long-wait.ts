import type { Finding } from "../../faults/search/index.js";
import { LONG_WAIT_MS } from "./limits.js";
import type { Stage } from "./stage.js";
import type { Late } from "./types.js";

/** Tells a program that is only slow to recover from one that stays wrong, by waiting on after the patience. */
export class LongWait {
  /** The first alarm of the run that has healed. */
  late: Late | undefined;
  /** The time that the run's deadlines have to allow for. */
  grantedMs = 0;
  readonly #stage: Stage;
  readonly #isWorthWaiting: (finding: Finding) => boolean;
  #open: { readonly finding: Finding; readonly untilMs: number } | undefined;

  constructor(stage: Stage, isWorthWaiting: (finding: Finding) => boolean) {
    this.#stage = stage;
    this.#isWorthWaiting = isWorthWaiting;
  }

  get isRunning(): boolean {
    return this.#open !== undefined && this.#stage.nowMs <= this.#open.untilMs;
  }
  /** How long the present alarm has had beyond the patience, once its wait is over. */
  get spentMs(): number {
    return this.#open === undefined ? 0 : LONG_WAIT_MS;
  }

  /** Begins the wait for a new alarm, if that is worth it, and from then on the time limit no longer stops the run. Returns whether it still waits. */
  beginOrGoOn(finding: Finding): boolean {
    if (this.#open !== undefined && !this.isRunning) this.#stage.lastingAlarm = this.#open.finding;
    if (this.#open !== undefined || !this.#isWorthWaiting(finding)) return this.isRunning;
    this.#open = { finding, untilMs: this.#stage.nowMs + LONG_WAIT_MS };
    this.grantedMs += LONG_WAIT_MS;
    this.#stage.isStoppable = false;
    this.#stage.log.add("alarm", `${finding.text}\nwaiting for it to heal`);
    return true;
  }
  /** Call it when a wait has ended well. `sinceMs` is on the machine's clock, which the program's own timers follow. Undefined: it does not count. */
  noteHealed(delay: { readonly step: number; readonly sinceMs: number } | undefined): void {
    if (this.#open === undefined) return;
    const { finding } = this.#open;
    if (delay !== undefined)
      this.late ??= { kind: "late", finding, step: delay.step, healedMs: Math.round(performance.now() - delay.sinceMs) };
    this.#open = undefined;
    this.#stage.log.add("alarm", "it has healed");
  }
}
