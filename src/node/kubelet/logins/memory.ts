import type { Clock } from "../../../lib/host/index.ts";
import { REMEMBERED_MAX } from "./limits.ts";

/** Values that are good for some time. */
export class Memory<T> {
  readonly #clock: Clock;
  readonly #values = new Map<string, { readonly value: T; readonly untilMs: number }>();
  constructor(clock: Clock) {
    this.#clock = clock;
  }
  get(key: string): T | undefined {
    const found = this.#values.get(key);
    return found !== undefined && this.#clock.monotonicMs() < found.untilMs ? found.value : undefined;
  }
  set(key: string, value: T, forMs: number): void {
    if (forMs <= 0) return;
    const nowMs = this.#clock.monotonicMs();
    if (this.#values.size >= REMEMBERED_MAX) for (const [old, { untilMs }] of this.#values) if (untilMs <= nowMs) this.#values.delete(old);
    if (this.#values.size >= REMEMBERED_MAX) this.#values.clear();
    this.#values.set(key, { value, untilMs: nowMs + forMs });
  }
}
