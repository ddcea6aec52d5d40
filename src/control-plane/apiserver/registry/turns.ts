import { type Clock, unlessAborted } from "../../../lib/host/index.js";
import { TURN_MS_MAX } from "./limits.js";

/**
 * Makes competing writes to one object take turns. Only one of n concurrent attempts can win, so together they would need n * n / 2
 * attempts and fall ever further behind. A turn is not a lock: the store's comparison still decides. Priority and fairness bounds the
 * number of waiters.
 */
export class Turns {
  readonly #clock: Pick<Clock, "after">;
  /** Maps each key to a promise that resolves when its last waiter is done. */
  readonly #queueTails = new Map<string, Promise<void>>();

  constructor(clock: Pick<Clock, "after">) {
    this.#clock = clock;
  }
  isTaken(key: string): boolean {
    return this.#queueTails.has(key);
  }
  /** Resolves to a function that ends the turn. If the signal aborts, the caller leaves the queue and the promise rejects. */
  async take(key: string, signal?: AbortSignal): Promise<() => void> {
    const previous = this.#queueTails.get(key);
    let next = (): void => {};
    const own = new Promise<void>((resolve) => {
      next = resolve;
    });
    this.#queueTails.set(key, own);
    const releaseNext = (): void => {
      if (this.#queueTails.get(key) === own) this.#queueTails.delete(key);
      next();
    };
    try {
      await (previous === undefined || signal === undefined ? previous : unlessAborted(previous, signal));
    } catch (error) {
      void previous?.then(releaseNext);
      throw error;
    }
    const end = (): void => {
      timer.cancel();
      releaseNext();
    };
    const timer = this.#clock.after(TURN_MS_MAX, end);
    return end;
  }
}
