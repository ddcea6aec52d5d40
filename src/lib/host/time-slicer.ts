import type { Clock } from "./clock.ts";

/** Long work runs this long before other work gets a turn; a single piece may take longer. Source: ours. */
const TURN_MS_MAX = 10;

/** Call it between two pieces of long work. If enough time has passed, it lets other work run, above all the quorum's heartbeats. */
export class TimeSlicer {
  readonly #clock: Clock;
  #sinceMs: number;
  constructor(clock: Clock) {
    this.#clock = clock;
    this.#sinceMs = clock.monotonicMs();
  }
  async next(): Promise<void> {
    if (this.#clock.monotonicMs() - this.#sinceMs < TURN_MS_MAX) return;
    await new Promise<void>((resume) => this.#clock.soon(resume));
    this.#sinceMs = this.#clock.monotonicMs();
  }
}
