import type { Clock, Timer } from "../../lib/host/index.ts";

/**
 * A clock that stops when its master in an in-process test cluster is killed or paused. Timers and peer links drive all of a
 * master's work, so ending both simulates a crash.
 */
export class KillableClock implements Clock {
  readonly #clock: Clock;
  readonly #timers = new Set<Timer>();
  #isAlive = true;
  /** The callbacks that became due during a pause. It is undefined while the clock runs. */
  #held: (() => void)[] | undefined;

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
    const timer = this.#clock.after(delayMs, () =>
      this.deliver(() => {
        if (this.#timers.delete(timer)) run();
      }),
    );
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
  /** Runs a callback, such as the delivery of a network message, unless the master has been killed. A pause delays it. */
  deliver(run: () => void): void {
    if (this.#held !== undefined) this.#held.push(run);
    else if (this.#isAlive) run();
  }
  get isPaused(): boolean {
    return this.#held !== undefined;
  }
  /** Time goes on during a pause, as it does for a process that got SIGSTOP. */
  pause(): void {
    this.#held ??= [];
  }
  resume(): void {
    const held = this.#held ?? [];
    this.#held = undefined;
    for (const run of held) this.deliver(run);
  }
  kill(): void {
    this.#isAlive = false;
    this.#held = undefined;
    for (const timer of this.#timers) timer.cancel();
    this.#timers.clear();
  }
}
