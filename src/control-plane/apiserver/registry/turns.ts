import type { Clock } from "../../../lib/host/index.js";
import { TURN_MS_MAX } from "./limits.js";

/**
 * Writes that compete for one object take turns. Of n attempts at once only one can win, so together they would make n * n / 2, and fall
 * further behind with each. A turn is no lock: the store's comparison still decides. Priority and fairness bounds how many wait.
 */
export class Turns {
  readonly #clock: Pick<Clock, "after">;
  /** By key: resolves when the last in line is done. */
  readonly #lines = new Map<string, Promise<void>>();

  constructor(clock: Pick<Clock, "after">) {
    this.#clock = clock;
  }
  isTaken(key: string): boolean {
    return this.#lines.has(key);
  }
  /** Resolves with what ends the turn. */
  async take(key: string): Promise<() => void> {
    const before = this.#lines.get(key);
    let next = (): void => {};
    const own = new Promise<void>((resolve) => {
      next = resolve;
    });
    this.#lines.set(key, own);
    await before;
    const end = (): void => {
      timer.cancel();
      if (this.#lines.get(key) === own) this.#lines.delete(key);
      next();
    };
    const timer = this.#clock.after(TURN_MS_MAX, end);
    return end;
  }
}
