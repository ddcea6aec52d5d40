import type { Clock, Timer } from "../../../lib/host/index.ts";
import { RUNNING_CHECK_MS, RUNNING_GAP_MS_MAX } from "./limits.ts";

/**
 * A clock whose monotonic time leaves out the time in which this process stood still, as on a sleeping laptop. Controllers measure how long
 * a node has been silent or tainted, and during a standstill they could not have heard from it.
 */
export class RunningClock implements Clock {
  readonly #clock: Clock;
  #lastReadMs: number;
  #stoodStillMs = 0;
  #timer: Timer | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#lastReadMs = clock.monotonicMs();
    this.#keepReading();
  }

  /** Each reading checks for a standstill, because a controller's timer may fire before this clock's own. */
  monotonicMs(): number {
    const nowMs = this.#clock.monotonicMs();
    this.#stoodStillMs += Math.max(0, nowMs - this.#lastReadMs - RUNNING_GAP_MS_MAX);
    this.#lastReadMs = nowMs;
    return nowMs - this.#stoodStillMs;
  }
  wallMs(): number {
    return this.#clock.wallMs();
  }
  after(delayMs: number, run: () => void): Timer {
    return this.#clock.after(delayMs, run);
  }
  soon(run: () => void): void {
    this.#clock.soon(run);
  }
  stop(): void {
    this.#timer?.cancel();
  }

  #keepReading(): void {
    this.monotonicMs();
    this.#timer = this.#clock.after(RUNNING_CHECK_MS, () => this.#keepReading());
  }
}
