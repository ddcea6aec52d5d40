import { filled } from "../../lib/base/index.js";
import { type ClientFault, type FaultView, isAimedAt, rowOf, type Subject, timesOf } from "../table/index.js";

/** A fault that is set, with its counts. */
export class Armed {
  readonly id: string;
  readonly fault: ClientFault;
  hits = 0;
  /** Matching writes that were stored before the first hit. */
  skipped = 0;
  readonly #untilMs: number | undefined;
  #waiting: Set<() => void> | undefined = new Set();

  constructor(id: string, fault: ClientFault, nowMs: number) {
    this.id = id;
    this.fault = fault;
    this.#untilMs = fault.forMs === undefined ? undefined : nowMs + fault.forMs;
  }

  get isSpent(): boolean {
    return this.hits >= timesOf(this.fault);
  }
  /** It can neither hit nor hold anything any more. */
  get isUseless(): boolean {
    return this.isSpent && !rowOf(this.fault.kind).holds;
  }
  isDue(subject: Subject): boolean {
    return !this.isSpent && this.skipped >= (this.fault.skip ?? 0) && isAimedAt(this.fault, subject);
  }

  /** Calls `run` when the fault ends, or at once if it has. Returns what takes that back. */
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
    for (const run of waiting) run();
  }

  view(nowMs: number): FaultView {
    const leftMs = this.#untilMs === undefined ? undefined : Math.max(0, Math.round(this.#untilMs - nowMs));
    return { ...this.fault, id: this.id, hits: this.hits, ...filled({ leftMs }) };
  }
}
