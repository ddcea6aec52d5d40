import type { Clock, Timer } from "../../../lib/host/index.ts";
import { DECODED_BYTES_KEPT, LARGE_DECODED_MS } from "./limits.ts";

interface Decoded {
  readonly size: number;
  forget(): void;
}

/**
 * Large objects that are decoded. Each takes as much again as its bytes, and most are read rarely: one list of all Secrets would otherwise double
 * what they take for good.
 */
export class LargeObjects {
  readonly #clock: Pick<Clock, "after">;
  #recent: Decoded[] = [];
  #before: readonly Decoded[] = [];
  #timer: Timer | undefined;
  constructor(clock: Pick<Clock, "after">) {
    this.#clock = clock;
  }

  /** It was decoded now. Small ones stay as they are. */
  note(object: Decoded): void {
    if (object.size <= DECODED_BYTES_KEPT) return;
    this.#recent.push(object);
    this.#timer ??= this.#clock.after(LARGE_DECODED_MS, () => this.#sweep());
  }
  stop(): void {
    this.#timer?.cancel();
  }

  #sweep(): void {
    for (const object of this.#before) object.forget();
    [this.#before, this.#recent] = [this.#recent, []];
    this.#timer = this.#before.length === 0 ? undefined : this.#clock.after(LARGE_DECODED_MS, () => this.#sweep());
  }
}
