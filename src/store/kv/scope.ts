import { setMaxListeners } from "node:events";
import { type Clock, pause } from "../../lib/host/index.ts";

/**
 * An AbortController that also aborts when one of its parent signals does, or after a timeout. Unlike a signal of
 * AbortSignal.any, it can convert a parent's reason and be detached from its parents.
 */
export class AbortScope {
  readonly #controller = new AbortController();
  readonly #cleanups: (() => void)[] = [];
  readonly signal: AbortSignal = this.#controller.signal;

  constructor(...parents: readonly (AbortSignal | undefined)[]) {
    setMaxListeners(0, this.signal);
    for (const parent of parents) if (parent !== undefined) this.addParent(parent);
  }

  /** Adds a parent signal. Its abort reason can be converted on the way. */
  addParent(parent: AbortSignal, mapReason = (reason: unknown): unknown => reason): void {
    if (this.signal.aborted) return;
    const abort = (): void => this.abort(mapReason(parent.reason));
    if (parent.aborted) return abort();
    parent.addEventListener("abort", abort);
    this.#cleanups.push(() => parent.removeEventListener("abort", abort));
  }

  abortAfter(clock: Clock, ms: number, createReason: () => unknown): this {
    const timer = clock.after(ms, () => this.abort(createReason()));
    this.#cleanups.push(() => timer.cancel());
    return this;
  }

  abort(reason?: unknown): void {
    this.detach();
    this.#controller.abort(reason);
  }

  /** Detaches the scope from its parents, so that only `abort` aborts it. */
  detach(): void {
    for (const cleanup of this.#cleanups.splice(0)) cleanup();
  }
}

/** Rejects with the signal's reason if that aborts first. */
export async function sleep(clock: Clock, ms: number, signal: AbortSignal): Promise<void> {
  await pause(clock, ms, signal);
  signal.throwIfAborted();
}
