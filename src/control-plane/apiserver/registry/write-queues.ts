import { type Clock, unlessAborted } from "../../../lib/host/index.ts";
import { TURN_MS_MAX } from "./limits.ts";

/**
 * Queues competing writes to one object, so that they take turns. Without a queue, n concurrent writers would need about n * n / 2
 * compare-and-swap attempts, because only one of them wins each round. A turn is not a lock: it expires, and the store's comparison
 * still decides whether a write succeeds. API Priority and Fairness bounds the number of waiters.
 */
export class WriteQueues {
  readonly #clock: Pick<Clock, "after">;
  /** Maps each key to a promise that resolves when its last waiter is done. */
  readonly #queueTails = new Map<string, Promise<void>>();

  constructor(clock: Pick<Clock, "after">) {
    this.#clock = clock;
  }
  hasQueue(key: string): boolean {
    return this.#queueTails.has(key);
  }
  /** Resolves to a function that ends the turn. If the signal aborts, the caller leaves the queue and the promise rejects. */
  async waitForTurn(key: string, signal?: AbortSignal): Promise<() => void> {
    const previous = this.#queueTails.get(key);
    let resolveTurnEnded = (): void => {};
    const turnEnded = new Promise<void>((resolve) => {
      resolveTurnEnded = resolve;
    });
    this.#queueTails.set(key, turnEnded);
    const releaseNext = (): void => {
      if (this.#queueTails.get(key) === turnEnded) this.#queueTails.delete(key);
      resolveTurnEnded();
    };

    try {
      await (previous === undefined || signal === undefined ? previous : unlessAborted(previous, signal));
    } catch (error) {
      // This caller has given up, but the next one must still wait for the previous turn to end.
      void previous?.then(releaseNext);
      throw error;
    }

    const endTurn = (): void => {
      expiryTimer.cancel();
      releaseNext();
    };
    const expiryTimer = this.#clock.after(TURN_MS_MAX, endTurn);
    return endTurn;
  }
}
