import { omitUndefined } from "../../lib/base/index.js";
import { type ClientFault, type FaultView, getFaultDefinition, matchesRequest, maxHits, type RequestAttributes } from "../table/index.js";
import type { FaultCounters } from "./counters.js";

// Tracks one fault that is injected into a client's requests, such as failed writes or a silent watch, from the moment
// at which it is set until it ends. The `Injector` consults it for every matching request.

/** A fault that is currently being injected. It counts its hits (the requests that it affected) and notifies listeners when it ends. */
export class ActiveFault {
  readonly id: string;
  readonly fault: ClientFault;
  /** The fault's counters of hits and of skipped writes, which several masters (control-plane processes) may share. */
  readonly tally: FaultCounters;
  readonly #expiresAtMs: number | undefined;
  /** This is undefined once the fault has ended. */
  #endListeners: Set<() => void> | undefined = new Set();

  constructor(id: string, fault: ClientFault, nowMs: number, tally: FaultCounters) {
    this.tally = tally;
    this.id = id;
    this.fault = fault;
    this.#expiresAtMs = fault.forMs === undefined ? undefined : nowMs + fault.forMs;
  }

  /** The count is capped at the fault's limit, because the counter that masters share also includes attempts made after the last hit. */
  get hits(): number {
    return Math.min(this.tally.hits, maxHits(this.fault));
  }
  /** The two setters exist for compatibility: the public API of version 0.4.0 let callers assign these counters. */
  set hits(count: number) {
    this.tally.hits = count;
  }
  /** Returns how many matching writes the fault has let pass. It lets `skip` of them pass before its first hit. */
  get skipped(): number {
    return this.tally.stored;
  }
  set skipped(count: number) {
    this.tally.stored = count;
  }
  /** Returns whether the fault is still letting its first `skip` matching writes pass. */
  get isSkipping(): boolean {
    return this.skipped < (this.fault.skip ?? 0);
  }
  /** Returns false if another master has just claimed the last hit. */
  claimHit(): boolean {
    return this.tally.claimHit(maxHits(this.fault));
  }
  /** Returns whether the fault has used all of its hits. */
  get isSpent(): boolean {
    return this.hits >= maxHits(this.fault);
  }
  /** Returns whether the fault can be removed: it has no hits left, and its kind does not hold back events or responses. */
  get isUseless(): boolean {
    return this.isSpent && !getFaultDefinition(this.fault.kind).holds;
  }
  /** Returns whether the fault should hit this request now. */
  isDue(subject: RequestAttributes): boolean {
    return matchesRequest(this.fault, subject) && !this.isSpent && !this.isSkipping;
  }

  /** Calls `run` when the fault ends, or immediately if it already has. Returns a function that cancels the callback. */
  whenEnded(run: () => void): () => void {
    if (this.#endListeners === undefined) run();
    this.#endListeners?.add(run);
    return () => void this.#endListeners?.delete(run);
  }
  /** Resolves when the fault ends, or the client gives up. */
  ended(signal?: AbortSignal): Promise<void> {
    return new Promise((resolve) => {
      if (signal?.aborted || this.#endListeners === undefined) return resolve();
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
    const listeners = this.#endListeners ?? [];
    this.#endListeners = undefined;
    this.tally.close();
    for (const listener of listeners) listener();
  }

  /** Returns the fault's current state as plain data, for reports. */
  view(nowMs: number): FaultView {
    const leftMs = this.#expiresAtMs === undefined ? undefined : Math.max(0, Math.round(this.#expiresAtMs - nowMs));
    return { ...this.fault, id: this.id, hits: this.hits, ...omitUndefined({ leftMs, isTotal: this.tally.isShared || undefined }) };
  }
}
