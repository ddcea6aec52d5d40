import type { Clock } from "../../../lib/host/index.ts";
import { REMEMBERED_MAX } from "./limits.ts";

/** Undefined stands for a caller without a request, which never stops waiting. */
type Asker = { readonly hasEnded: boolean } | undefined;
interface Entry<T> {
  readonly answer: Promise<T>;
  /** These requests wait for the response. The list is emptied when it arrives. */
  readonly askers: Set<Asker>;
  untilMs: number;
}

/** Answers by what was asked, for a while each. A question that is on its way is not asked twice. */
export class Remembered<T> {
  readonly #clock: Pick<Clock, "monotonicMs">;
  readonly #known = new Map<string, Entry<T>>();

  constructor(clock: Pick<Clock, "monotonicMs">) {
    this.#clock = clock;
  }
  /**
   * `ttlMs` returns how long a response is cached. With 0, only concurrent calls share it. Failures are not cached. `isWanted` turns false
   * when all requests that share the call have ended. A later request then starts its own call.
   */
  of(question: string, ask: (isWanted: () => boolean) => Promise<T>, ttlMs: (answer: T) => number, asker?: Asker): Promise<T> {
    const known = this.#known.get(question);
    if (known !== undefined && known.untilMs > this.#clock.monotonicMs()) {
      if (known.askers.size > 0) known.askers.add(asker);
      return known.answer;
    }
    const [oldest] = this.#known.keys();
    if (this.#known.size >= REMEMBERED_MAX && oldest !== undefined) this.#known.delete(oldest);
    const askers = new Set([asker]);
    const forget = (): void => {
      if (this.#known.get(question)?.askers === askers) this.#known.delete(question);
    };
    const isWanted = (): boolean => {
      if ([...askers].some((each) => each?.hasEnded !== true)) return true;
      forget();
      return false;
    };
    const entry = { answer: ask(isWanted), askers, untilMs: Number.POSITIVE_INFINITY };
    this.#known.delete(question);
    this.#known.set(question, entry);
    entry.answer.then((answer) => {
      askers.clear();
      const ttl = ttlMs(answer);
      if (ttl > 0) entry.untilMs = this.#clock.monotonicMs() + ttl;
      else forget();
    }, forget);
    return entry.answer;
  }
}
