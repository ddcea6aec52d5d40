/** A long computation, written as a generator that yields every few milliseconds so that its caller can let the event loop run. */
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

/** Tells a `Steps` generator when to yield. It counts units of work instead of time, so that the code stays deterministic. */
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
