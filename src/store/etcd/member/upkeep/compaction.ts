import type { Clock } from "../../../../lib/host/index.ts";
import type { State } from "../applier.ts";
import { COMPACT_PAUSE_MS } from "../limits.ts";
import type { Loop } from "../loop.ts";
import type { Checkpoints } from "../snapshots/checkpoints.ts";
import type { StateStore } from "../state-store.ts";

/** A sweep that keeps pace examines this many records for each one that is written meanwhile. */
const SWEPT_PER_WRITTEN = 8;

export interface CompactionOptions {
  readonly clock: Clock;
  readonly state: Pick<State, "mvcc">;
  readonly store: Pick<StateStore, "condition">;
  /** Maximum number of records to examine in one step. */
  readonly recordsMax: number;
  /** If true, a step grows with the writes since the last one, so that no writer can outrun the sweep. */
  readonly keepsPace?: boolean;
  readonly checkpoints: Pick<Checkpoints, "changed">;
  readonly loop: Pick<Loop, "wake" | "isStopped">;
}

/** Removes the records that a compaction made superfluous, in steps between which the loop runs. */
export class Compaction {
  readonly #options: CompactionOptions;
  #isRunning = false;
  #waiting: (() => void)[] = [];
  #recordsAfterStep = 0;

  constructor(options: CompactionOptions) {
    this.#options = options;
  }

  get isRunning(): boolean {
    return this.#isRunning;
  }

  start(): void {
    if (this.#isRunning) return;
    this.#isRunning = true;
    this.#recordsAfterStep = this.#options.state.mvcc.recordCount();
    this.#options.clock.after(0, this.#step);
  }

  readonly #step = (): void => {
    const { clock, store, checkpoints, loop } = this.#options;
    if (loop.isStopped) return;
    checkpoints.changed(clock.monotonicMs());
    // A discarded index must not delete from the state that replaces it. That state starts its own sweep when it is loaded.
    if (store.condition === "sound" && this.#sweep() === "more") {
      clock.after(COMPACT_PAUSE_MS, this.#step);
      return;
    }
    this.#isRunning = false;
    for (const resolve of this.#waiting.splice(0)) resolve();
    loop.wake();
  };

  #sweep(): "done" | "more" {
    const { state, recordsMax, keepsPace } = this.#options;
    const written = keepsPace ? state.mvcc.recordCount() - this.#recordsAfterStep : 0;
    let outcome = state.mvcc.compactStep(recordsMax);
    for (let owed = written * SWEPT_PER_WRITTEN; owed > recordsMax && outcome === "more"; owed -= recordsMax)
      outcome = state.mvcc.compactStep(recordsMax);
    this.#recordsAfterStep = state.mvcc.recordCount();
    return outcome;
  }

  /** Resolves when the records are removed, which the next checkpoint makes durable. */
  async idle(): Promise<void> {
    if (this.#isRunning) await new Promise<void>((resolve) => this.#waiting.push(resolve));
  }
}
