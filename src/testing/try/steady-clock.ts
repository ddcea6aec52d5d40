import type { Clock, Timer } from "../../lib/host/index.js";
import { POLL_MS, STALL_ELAPSED_MS_MAX } from "./limits.js";

/**
 * A clock that omits the time in which this process is stalled. All masters of a stage share the process, so they would mistake a stall
 * for each other's failure, elect another leader and drop the program's connections. That would be a fault outside the plan.
 */
export class SteadyClock implements Clock {
  readonly #clock: Clock;
  #readMs: number;
  #lostMs = 0;
  #pulse: Timer | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#readMs = clock.monotonicMs();
    this.#beat();
  }
  monotonicMs(): number {
    const nowMs = this.#clock.monotonicMs();
    this.#lostMs += Math.max(0, nowMs - this.#readMs - STALL_ELAPSED_MS_MAX);
    this.#readMs = nowMs;
    return nowMs - this.#lostMs;
  }
  wallMs(): number {
    return this.#clock.wallMs();
  }
  after(delayMs: number, run: () => void): Timer {
    const dueMs = this.monotonicMs() + delayMs;
    const runIfDue = (): void => {
      const leftMs = dueMs - this.monotonicMs();
      if (leftMs <= 0) run();
      else timer = this.#clock.after(leftMs, runIfDue);
    };
    let timer = this.#clock.after(delayMs, runIfDue);
    return { cancel: () => timer.cancel() };
  }
  soon(run: () => void): void {
    this.#clock.soon(run);
  }
  stop(): void {
    this.#pulse?.cancel();
  }

  /** Reads the clock regularly, to distinguish an idle process from a stalled one. */
  #beat(): void {
    this.monotonicMs();
    this.#pulse = this.#clock.after(POLL_MS, () => this.#beat());
  }
}
