import type { Clock, Timer } from "../../lib/host/index.js";

/**
 * A clock that stops when its master in an in-process test cluster is killed. Timers and peer links drive all of a
 * master's work, so ending both simulates a crash.
 */
export class KillableClock implements Clock {
  readonly #clock: Clock;
  readonly #timers = new Set<Timer>();
  #isAlive = true;

  constructor(clock: Clock) {
    this.#clock = clock;
  }
  monotonicMs(): number {
    return this.#clock.monotonicMs();
  }
  wallMs(): number {
    return this.#clock.wallMs();
  }
  after(delayMs: number, run: () => void): Timer {
    if (!this.#isAlive) return { cancel: () => {} };
    const timer = this.#clock.after(delayMs, () => {
      if (this.#timers.delete(timer)) run();
    });
    this.#timers.add(timer);
    return {
      cancel: () => {
        if (this.#timers.delete(timer)) timer.cancel();
      },
    };
  }
  soon(run: () => void): void {
    this.#clock.soon(() => this.deliver(run));
  }
  /** Runs a callback, such as the delivery of a network message, unless the master has been killed. */
  deliver(run: () => void): void {
    if (this.#isAlive) run();
  }
  kill(): void {
    this.#isAlive = false;
    for (const timer of this.#timers) timer.cancel();
    this.#timers.clear();
  }
}
