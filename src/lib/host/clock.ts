export interface Timer {
  /** After this call the callback does not run any more. Calling it twice, or after the callback ran, does nothing. */
  cancel(): void;
}

export interface Clock {
  /** Milliseconds since a fixed moment, with a fraction; never goes backwards. */
  monotonicMs(): number;
  /** Milliseconds since 1970; may jump. Only for displayed times and for ids. */
  wallMs(): number;
  /** Runs `run` once, not before `delayMs` (>= 0) have passed. */
  after(delayMs: number, run: () => void): Timer;
  /** Runs `run` once, at the end of the loop turn: after the I/O events that are already waiting. */
  soon(run: () => void): void;
}

/** Resolves with false if the promise rejects, or is still pending after `ms`. */
export function resolvesWithin(promise: Promise<unknown>, ms: number, clock: Clock): Promise<boolean> {
  return new Promise((resolve) => {
    const late = clock.after(ms, () => resolve(false));
    const settle = (hasResolved: boolean) => (): void => {
      late.cancel();
      resolve(hasResolved);
    };
    promise.then(settle(true), settle(false));
  });
}

/** Resolves after the time, or as soon as the signal aborts. */
export function pause(clock: Clock, ms: number, signal?: AbortSignal): Promise<void> {
  if (signal?.aborted) return Promise.resolve();
  return new Promise((resolve) => {
    const over = (): void => {
      timer.cancel();
      signal?.removeEventListener("abort", over);
      resolve();
    };
    const timer = clock.after(ms, over);
    signal?.addEventListener("abort", over, { once: true });
  });
}
