import { omitUndefined } from "../../lib/base/index.ts";
import { type ClientFault, type FaultView, getFaultDefinition, matchesRequest, maxHits, type RequestAttributes } from "../table/index.ts";
import type { FaultCounters } from "./counters.ts";

// Tracks one fault that is injected into a client's requests, such as writes that fail or a watch that stops delivering events, from
// the moment at which it is set until it ends. The fault injector consults it for every matching request.
//
// A "hit" is a request that the fault has affected. A fault may be limited to a number of hits or to a duration (`forMs`), and may let
// a number of matching writes (`skip`) pass before its first hit.

/** A fault that is currently being injected. It counts its hits and notifies listeners when it ends. */
export class ActiveFault {
  readonly id: string;
  readonly fault: ClientFault;
  /** Several masters (control-plane processes) may share the counters, because a client may send requests to any master. */
  readonly counters: FaultCounters;
  readonly #expiresAtMs: number | undefined;
  readonly #endListeners = new Set<() => void>();
  #hasEnded = false;

  constructor(id: string, fault: ClientFault, nowMs: number, counters: FaultCounters) {
    this.counters = counters;
    this.id = id;
    this.fault = fault;
    this.#expiresAtMs = fault.forMs === undefined ? undefined : nowMs + fault.forMs;
  }

  /**
   * Returns the number of hits so far. A shared counter can exceed the fault's limit, because a master increments it first and only
   * then learns whether a hit was left. The result is therefore capped.
   */
  get hits(): number {
    return Math.min(this.counters.hits, maxHits(this.fault));
  }
  /** Returns how many matching writes the fault has let pass before its first hit. */
  get skipped(): number {
    return this.counters.skippedWrites;
  }
  /** Returns whether the fault is still letting its first `skip` matching writes pass. */
  get isSkipping(): boolean {
    return this.skipped < (this.fault.skip ?? 0);
  }
  /** Counts a hit and returns true, or returns false if none is left, for example because another master has just claimed the last. */
  claimHit(): boolean {
    return this.counters.claimHit(maxHits(this.fault));
  }
  /** Returns whether the fault has used all of its hits. */
  get isSpent(): boolean {
    return this.hits >= maxHits(this.fault);
  }
  /**
   * Returns whether the fault has no further effect and can be removed. A fault that withholds responses or watch events stays in
   * effect even when it has no hits left, because it keeps withholding them until it ends.
   */
  get isUseless(): boolean {
    return this.isSpent && !getFaultDefinition(this.fault.kind).hasLastingEffect;
  }
  /** Returns whether the fault should now hit this request. */
  isDue(request: RequestAttributes): boolean {
    return matchesRequest(this.fault, request) && !this.isSpent && !this.isSkipping;
  }

  /** Calls `run` when the fault ends, or immediately if it already has. Returns a function that cancels the callback. */
  whenEnded(run: () => void): () => void {
    if (this.#hasEnded) run();
    else this.#endListeners.add(run);
    return () => void this.#endListeners.delete(run);
  }
  /** The promise form of `whenEnded`. It also resolves when `signal` is aborted, such as when the client cancels its request. */
  ended(signal?: AbortSignal): Promise<void> {
    return new Promise((resolve) => {
      if (signal?.aborted || this.#hasEnded) return resolve();
      const done = (): void => {
        unsubscribe();
        signal?.removeEventListener("abort", done);
        resolve();
      };
      const unsubscribe = this.whenEnded(done);
      signal?.addEventListener("abort", done);
    });
  }
  /** Ends the fault and notifies the listeners. */
  end(): void {
    const listeners = [...this.#endListeners];
    this.#endListeners.clear();
    this.#hasEnded = true;
    this.counters.close();
    for (const listener of listeners) listener();
  }

  /** Returns the fault's current state as plain data, for reports. */
  view(nowMs: number): FaultView {
    const leftMs = this.#expiresAtMs === undefined ? undefined : Math.max(0, Math.round(this.#expiresAtMs - nowMs));
    // `isTotal` tells the reader of the report that `hits` is the total for all masters, and not only for this one.
    return { ...this.fault, id: this.id, hits: this.hits, ...omitUndefined({ leftMs, isTotal: this.counters.isShared || undefined }) };
  }
}
