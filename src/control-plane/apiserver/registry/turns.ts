import { type Clock, unlessAborted } from "../../../lib/host/index.js";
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
  /** Resolves with what ends the turn. If the signal aborts, it leaves the line and rejects. */
  async take(key: string, signal?: AbortSignal): Promise<() => void> {
    const before = this.#lines.get(key);
    let next = (): void => {};
    const own = new Promise<void>((resolve) => {
      next = resolve;
    });
    this.#lines.set(key, own);
    const pass = (): void => {
      if (this.#lines.get(key) === own) this.#lines.delete(key);
      next();
    };
    try {
      await (before === undefined || signal === undefined ? before : unlessAborted(before, signal));
    } catch (error) {
      void before?.then(pass);
      throw error;
    }
    const end = (): void => {
      timer.cancel();
      pass();
    };
    const timer = this.#clock.after(TURN_MS_MAX, end);
    return end;
  }
}
