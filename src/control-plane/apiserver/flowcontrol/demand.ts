import { SMOOTHING } from "./limits.ts";

/** How many seats a level could use, over time. */
export class Demand {
  #seats = 0;
  #sinceMs: number;
  #beganMs: number;
  #sum = 0;
  #squares = 0;
  #high = 0;
  /** Highest demand in the last period. */
  highest = 0;
  average = 0;
  deviation = 0;
  smoothed = 0;
  constructor(nowMs: number) {
    this.#sinceMs = nowMs;
    this.#beganMs = nowMs;
  }

  set(seats: number, nowMs: number): void {
    const tookMs = nowMs - this.#sinceMs;
    this.#sum += this.#seats * tookMs;
    this.#squares += this.#seats * this.#seats * tookMs;
    this.#sinceMs = nowMs;
    this.#seats = seats;
    if (seats > this.#high) this.#high = seats;
  }
  /** Ends a period: what rose counts at once, what fell only slowly. */
  settle(nowMs: number): void {
    this.set(this.#seats, nowMs);
    const tookMs = nowMs - this.#beganMs;
    this.highest = this.#high;
    if (tookMs > 0) {
      this.average = this.#sum / tookMs;
      this.deviation = Math.sqrt(Math.max(0, this.#squares / tookMs - this.average ** 2));
      const now = this.average + this.deviation;
      this.smoothed = Math.max(now, SMOOTHING * this.smoothed + (1 - SMOOTHING) * now);
    }
    this.#beganMs = nowMs;
    this.#sum = 0;
    this.#squares = 0;
    this.#high = this.#seats;
  }
}
