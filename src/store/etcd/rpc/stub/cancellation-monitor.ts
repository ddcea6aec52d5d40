import type { CallContext, Caller } from "../../api/index.ts";

/** The maximum delay in noticing that a request has ended. Most writes complete sooner, and are never polled. */
const POLL_MS = 10;
const noop = (): void => {};

/**
 * Cancels calls to the store when the request that caused them ends, for example because an API client disconnected. A
 * request reports that through an AbortSignal, or through the cheaper flag `caller.hasEnded`, which one timer polls for
 * all calls.
 */
export class CancellationMonitor {
  /** Maps the cancel function of each open call to its caller. */
  readonly #openCalls = new Map<() => void, Caller>();
  #isPolling = false;

  /** Calls `cancel` when the request ends, unless the returned function was called before. */
  cancelWhenEnded({ signal, caller }: CallContext, cancel: () => void): () => void {
    if (signal === undefined && caller === undefined) return noop;
    signal?.addEventListener("abort", cancel, { once: true });
    if (caller !== undefined) this.#openCalls.set(cancel, caller);
    this.#pollLater();
    return () => {
      signal?.removeEventListener("abort", cancel);
      this.#openCalls.delete(cancel);
    };
  }

  #pollLater(): void {
    if (this.#isPolling || this.#openCalls.size === 0) return;
    this.#isPolling = true;
    setTimeout(this.#poll, POLL_MS);
  }
  readonly #poll = (): void => {
    this.#isPolling = false;
    for (const [cancel, caller] of this.#openCalls) {
      if (!caller.hasEnded) continue;
      this.#openCalls.delete(cancel);
      cancel();
    }
    this.#pollLater();
  };
}
