import { RETRY_SECONDS } from "./limits.ts";

/** Refused requests for each second that one is told to wait, from which on the wait doubles. Source: Kubernetes. */
const MANY = 3;

/** How long refused clients are told to stay away: longer while many are refused, and then step by step shorter again. */
export class RetryAfter {
  seconds: number = RETRY_SECONDS.min;
  /** Refused requests by second. */
  readonly #refused = new Map<number, number>();
  #second = 0;
  #doubledAt = 0;

  refused(nowMs: number): void {
    const second = Math.floor(nowMs / 1_000);
    if (second !== this.#second) {
      this.#second = second;
      this.#adjust(second);
    }
    this.#refused.set(second, (this.#refused.get(second) ?? 0) + 1);
  }
  #adjust(now: number): void {
    let lately = 0;
    for (const [second, count] of this.#refused) {
      if (now - second > RETRY_SECONDS.max) this.#refused.delete(second);
      else if (now - second <= this.seconds) lately += count;
    }
    if (lately >= MANY * this.seconds && now - this.#doubledAt >= this.seconds) {
      this.seconds = Math.min(2 * this.seconds, RETRY_SECONDS.max);
      this.#doubledAt = now;
    } else if (lately < this.seconds && this.seconds > RETRY_SECONDS.min) this.seconds--;
  }
}
