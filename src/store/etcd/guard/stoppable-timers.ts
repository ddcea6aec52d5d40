import type { Clock, Timer } from "../../../lib/host/index.ts";

/**
 * Timers for the loops that poll a member's peers to detect a split cluster (see `StartGuard`). After `stop` no wait resolves, so
 * the loops halt and do not keep the process alive.
 */
export class StoppableTimers {
  readonly #clock: Clock;
  readonly #timers = new Set<Timer>();
  #isStopped = false;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  wait(ms: number): Promise<void> {
    return new Promise((resolve) => {
      if (this.#isStopped) return;
      const timer = this.#clock.after(ms, () => {
        this.#timers.delete(timer);
        resolve();
      });
      this.#timers.add(timer);
    });
  }

  stop(): void {
    this.#isStopped = true;
    for (const timer of this.#timers) timer.cancel();
  }
}
