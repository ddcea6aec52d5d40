import { filled } from "../../lib/base/index.js";
import { type ClientFault, type FaultView, isAimedAt, rowOf, type Subject, timesOf } from "../table/index.js";
import type { Tally } from "./tally.js";

/** An active fault with its counters. */
export class Armed {
  readonly id: string;
  readonly fault: ClientFault;
  readonly tally: Tally;
  readonly #untilMs: number | undefined;
  #waiting: Set<() => void> | undefined = new Set();

  constructor(id: string, fault: ClientFault, nowMs: number, tally: Tally) {
    this.tally = tally;
    this.id = id;
    this.fault = fault;
    this.#untilMs = fault.forMs === undefined ? undefined : nowMs + fault.forMs;
  }

  /** The count is capped, because a shared tally also includes claims that came too late. */
  get hits(): number {
    return Math.min(this.tally.hits, timesOf(this.fault));
  }
  /** Programs written for 0.4.0 can assign both counters through `MasterFaults`. The faults that they set have a local tally. */
  set hits(count: number) {
    this.tally.hits = count;
  }
  /** Returns the number of matching writes that were stored before the first hit. */
  get skipped(): number {
    return this.tally.stored;
  }
  set skipped(count: number) {
    this.tally.stored = count;
  }
  get isSkipping(): boolean {
    return this.skipped < (this.fault.skip ?? 0);
  }
  /** Returns false if another master has just claimed the last hit. */
  claimHit(): boolean {
    return this.tally.claimHit(timesOf(this.fault));
  }
  get isSpent(): boolean {
    return this.hits >= timesOf(this.fault);
  }
  /** Returns whether the fault can no longer hit or hold anything. */
  get isUseless(): boolean {
    return this.isSpent && !rowOf(this.fault.kind).holds;
  }
  isDue(subject: Subject): boolean {
    return isAimedAt(this.fault, subject) && !this.isSpent && !this.isSkipping;
  }

  /** Calls `run` when the fault ends, or immediately if it already has. Returns a function that cancels the callback. */
  whenEnded(run: () => void): () => void {
    if (this.#waiting === undefined) run();
    this.#waiting?.add(run);
    return () => void this.#waiting?.delete(run);
  }
  /** Resolves when the fault ends, or the client gives up. */
  ended(signal?: AbortSignal): Promise<void> {
    return new Promise((resolve) => {
      if (signal?.aborted || this.#waiting === undefined) return resolve();
      const done = (): void => {
        forget();
        signal?.removeEventListener("abort", done);
        resolve();
      };
      const forget = this.whenEnded(done);
      signal?.addEventListener("abort", done);
    });
  }
  end(): void {
    const waiting = this.#waiting ?? [];
    this.#waiting = undefined;
    this.tally.close();
    for (const run of waiting) run();
  }

  view(nowMs: number): FaultView {
    const leftMs = this.#untilMs === undefined ? undefined : Math.max(0, Math.round(this.#untilMs - nowMs));
    return { ...this.fault, id: this.id, hits: this.hits, ...filled({ leftMs, isTotal: this.tally.isShared || undefined }) };
  }
}
