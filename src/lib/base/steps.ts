/** Long work that pauses with `yield` after every few milliseconds. Its caller decides when it continues. */
export type Steps<T> = Generator<void, T, void>;

/** Does all the work without a pause. */
export function runAll<T>(steps: Steps<T>): T {
  for (;;) {
    const next = steps.next();
    if (next.done) return next.value;
  }
}

/** Returns the result if the work finishes in its first step. Otherwise the work is abandoned. */
export function runIfShort<T>(steps: Steps<T>): T | undefined {
  const next = steps.next();
  return next.done ? next.value : undefined;
}

/** Counts work in units that the caller chooses, because pure code has no clock. */
export class WorkMeter {
  readonly #perStep: number;
  #left: number;
  constructor(perStep: number) {
    this.#perStep = perStep;
    this.#left = perStep;
  }
  /** Returns true if it is time to pause. */
  spend(units: number): boolean {
    this.#left -= units;
    if (this.#left > 0) return false;
    this.#left = this.#perStep;
    return true;
  }
}
