import type { Clock, Timer } from "./clock.ts";

export interface DelayedTaskOptions {
  readonly clock: Clock;
  /** Resolves with false when it must run again. */
  readonly run: () => Promise<boolean>;
  readonly onError: (error: Error) => void;
  /** After a run that was not done, or that failed. */
  readonly rerunDelayMs: number;
}

/** Work that follows changes: those that come together cause one run, and never two runs at once. */
export class DelayedTask {
  readonly #options: DelayedTaskOptions;
  #due: { readonly timer: Timer; readonly atMs: number } | undefined;
  #isRunning = false;
  /** Was due while it ran: after so many milliseconds. */
  #nextMs: number | undefined;
  #isStopped = false;

  constructor(options: DelayedTaskOptions) {
    this.#options = options;
  }

  /** Runs after `ms`, unless a run is due sooner. A change does not wait for the next attempt of what failed. */
  scheduleAfter(ms: number): void {
    const { clock } = this.#options;
    const atMs = clock.monotonicMs() + ms;
    if (this.#isStopped || (this.#due !== undefined && this.#due.atMs <= atMs)) return;
    if (this.#isRunning) {
      this.#nextMs = Math.min(ms, this.#nextMs ?? ms);
      return;
    }
    this.#due?.timer.cancel();
    const timer = clock.after(ms, () => {
      this.#due = undefined;
      void this.#run();
    });
    this.#due = { timer, atMs };
  }
  stop(): void {
    this.#isStopped = true;
    this.#due?.timer.cancel();
  }

  async #run(): Promise<void> {
    const { run, onError: failed, rerunDelayMs: againMs } = this.#options;
    this.#isRunning = true;
    const isDone = await run().catch((error: Error) => {
      failed(error);
      return false;
    });
    this.#isRunning = false;
    const next = this.#nextMs;
    this.#nextMs = undefined;
    if (next !== undefined) this.scheduleAfter(next);
    else if (!isDone) this.scheduleAfter(againMs);
  }
}
