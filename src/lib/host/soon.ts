/**
 * A value that may be available without waiting. Awaiting it anyway would cost a promise and turns of the microtask queue, and a request
 * has dozens of such steps.
 */
export type Soon<T> = T | Promise<T>;

/** Calls `next` with the value: at once if it is available. */
export const whenAvailable = <A, B>(value: Soon<A>, next: (value: A) => Soon<B>): Soon<B> =>
  value instanceof Promise ? value.then(next) : next(value);

/** Calls `ask` for one item after the other, and waits only for those that return a promise. */
export function inTurn<T>(items: readonly T[], ask: (item: T) => Soon<void>, from = 0): Soon<void> {
  for (let i = from; i < items.length; i++) {
    const done = ask(items[i] as T);
    if (done !== undefined) return done.then(() => inTurn(items, ask, i + 1));
  }
}

/**
 * Awaited between the stages of a request. So concurrent requests go through each stage one after the other, while the CPU has its code in
 * the cache. If each of 64 patches runs from the client to the log without a break, one takes twice as long.
 */
export const stage: Promise<void> = Promise.resolve();
