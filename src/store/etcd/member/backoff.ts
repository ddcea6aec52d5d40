import type { Clock } from "../../../lib/host/index.js";

export interface BackoffLimits {
  readonly firstMs: number;
  readonly msMax: number;
  /** After this long without a failure, the next one counts as the first. */
  readonly forgetMs: number;
}

/** A delay that doubles with each consecutive failure. The first failure causes no delay. */
export class Backoff {
  readonly #clock: Clock;
  readonly #limits: BackoffLimits;
  #failedMs = Number.NEGATIVE_INFINITY;
  #pauseMs = 0;

  constructor(clock: Clock, limits: BackoffLimits) {
    this.#clock = clock;
    this.#limits = limits;
  }

  get remainingMs(): number {
    return Math.max(0, this.#failedMs + this.#pauseMs - this.#clock.monotonicMs());
  }

  failed(): void {
    const { firstMs, msMax, forgetMs } = this.#limits;
    const nowMs = this.#clock.monotonicMs();
    this.#pauseMs = nowMs - this.#failedMs > forgetMs ? 0 : Math.min(msMax, Math.max(firstMs, 2 * this.#pauseMs));
    this.#failedMs = nowMs;
  }
}
