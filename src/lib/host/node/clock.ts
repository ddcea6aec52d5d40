import type { Clock, Timer } from "../index.ts";

/** From this delay on, an extra millisecond does not matter. */
const LONG_MS = 20;

/** The machine's clock. `soon` is setImmediate: it runs after the poll phase, when all waiting socket and disk events have been handled. */
export function createNodeClock(): Clock {
  return {
    monotonicMs: () => performance.now(),
    wallMs: () => Date.now(),
    after(delayMs: number, run: () => void): Timer {
      // setTimeout counts whole milliseconds from a rounded-down start, so it may fire almost 1 ms early by performance.now. Then wait for
      // the rest.
      const due = performance.now() + delayMs;
      // For a long wait, add that millisecond at once: a second timer costs more than the delay matters.
      let timer = setTimeout(fire, Math.ceil(delayMs) + (delayMs >= LONG_MS ? 1 : 0));
      function fire(): void {
        const left = due - performance.now();
        if (left > 0) timer = setTimeout(fire, Math.ceil(left));
        else run();
      }
      return { cancel: () => clearTimeout(timer) };
    },
    soon(run: () => void): void {
      setImmediate(run);
    },
  };
}
