import { nextBackoffMs } from "../../../lib/base/index.ts";
import type { Clock } from "../../../lib/host/index.ts";

export interface BackoffLimits {
  readonly initialDelayMs: number;
  readonly maxDelayMs: number;
  /** After this long without a failure, the next one counts as the first. */
  readonly resetAfterMs: number;
}

/** A delay that doubles with each consecutive failure. The first failure causes no delay. Unlike the clients' `Backoff`, it has no jitter, and forgets by itself. */
export class Backoff {
  readonly #clock: Clock;
  readonly #limits: BackoffLimits;
  #lastFailureMs = Number.NEGATIVE_INFINITY;
  #delayMs = 0;

  constructor(clock: Clock, limits: BackoffLimits) {
    this.#clock = clock;
    this.#limits = limits;
  }

  get remainingMs(): number {
    return Math.max(0, this.#lastFailureMs + this.#delayMs - this.#clock.monotonicMs());
  }

  recordFailure(): void {
    const { initialDelayMs, maxDelayMs, resetAfterMs } = this.#limits;
    const nowMs = this.#clock.monotonicMs();
    this.#delayMs = nowMs - this.#lastFailureMs > resetAfterMs ? 0 : nextBackoffMs(this.#delayMs, initialDelayMs, maxDelayMs);
    this.#lastFailureMs = nowMs;
  }
}
