import type { Clock } from "../../../lib/host/index.ts";
import { ANSWERS_MAX } from "./limits.ts";

/** A cache of asynchronous answers with an expiry time; the oldest are dropped first. */
export class KeptAnswers<T> {
  readonly #clock: Pick<Clock, "monotonicMs">;
  readonly #lifeMs: (answer: T) => number;
  readonly #kept = new Map<string, { readonly answer: Promise<T>; untilMs: number }>();
  constructor(clock: Pick<Clock, "monotonicMs">, lifeMs: (answer: T) => number) {
    this.#clock = clock;
    this.#lifeMs = lifeMs;
  }
  get size(): number {
    return this.#kept.size;
  }

  of(key: string, ask: () => Promise<T>): Promise<T> {
    const known = this.#kept.get(key);
    if (known !== undefined && known.untilMs > this.#clock.monotonicMs()) return known.answer;
    // Concurrent callers share one request.
    const kept = { answer: ask(), untilMs: Number.POSITIVE_INFINITY };
    this.#kept.delete(key);
    this.#kept.set(key, kept);
    if (this.#kept.size > ANSWERS_MAX) this.#kept.delete(this.#kept.keys().next().value as string);
    kept.answer.then(
      (answer) => {
        kept.untilMs = this.#clock.monotonicMs() + this.#lifeMs(answer);
      },
      () => {
        if (this.#kept.get(key) === kept) this.#kept.delete(key);
      },
    );
    return kept.answer;
  }
}
