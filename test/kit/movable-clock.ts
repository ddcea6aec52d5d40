import type { Clock } from "../../src/lib/host/index.ts";
import { createNodeClock } from "../../src/lib/host/node/index.ts";

/** The machine's clock, and one that a test sets forward: what waits for a moment that has passed by then runs at once. */
export class MovableClock implements Clock {
  readonly #clock = createNodeClock();
  readonly #waiting = new Set<{ readonly dueMs: number; readonly fire: () => void }>();
  #aheadMs = 0;

  monotonicMs(): number {
    return this.#clock.monotonicMs() + this.#aheadMs;
  }
  wallMs(): number {
    return this.#clock.wallMs() + this.#aheadMs;
  }
  after(delayMs: number, run: () => void): { cancel(): void } {
    const fire = (): void => {
      cancel();
      run();
    };
    const timer = this.#clock.after(delayMs, fire);
    const waiting = { dueMs: this.monotonicMs() + delayMs, fire };
    const cancel = (): void => {
      this.#waiting.delete(waiting);
      timer.cancel();
    };
    this.#waiting.add(waiting);
    return { cancel };
  }
  soon(run: () => void): void {
    this.#clock.soon(run);
  }
  advance(ms: number): void {
    this.#aheadMs += ms;
    for (const { dueMs, fire } of [...this.#waiting]) if (dueMs <= this.monotonicMs()) fire();
  }
}
