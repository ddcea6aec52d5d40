import { randomInt } from "node:crypto";
import { type Bytes, latin1 } from "../../lib/base/index.ts";

/** Cached answers to recent questions. */
const ENTRIES_MAX = 4_096;

interface Kept {
  /** The same answer in several orders. */
  readonly forms: Uint8Array[];
  readonly formsMax: number;
}

/** Packets that answer the cluster's names, by the question's own packet. They count until anything in the cluster changes. */
export class AnswerCache {
  readonly #revision: () => number;
  readonly #answers = new Map<string, Kept>();
  #of = -1;
  constructor(revision: () => number) {
    this.#revision = revision;
  }
  get size(): number {
    return this.#answers.size;
  }

  find(query: Bytes): Bytes | undefined {
    this.#forget();
    const known = this.#answers.get(keyOf(query));
    // Until all forms are there, each question adds one.
    if (known === undefined || known.forms.length < known.formsMax) return undefined;
    const answer = Uint8Array.from(known.forms[randomInt(known.forms.length)] as Uint8Array);
    [answer[0], answer[1]] = [query[0] ?? 0, query[1] ?? 0];
    return answer;
  }
  /** `formsMax`: the number of orders that are kept of it. */
  keep(query: Bytes, answer: Bytes, formsMax = 1): void {
    this.#forget();
    const key = keyOf(query);
    const known = this.#answers.get(key);
    if (known !== undefined) known.forms.push(answer);
    else if (this.#answers.size < ENTRIES_MAX) this.#answers.set(key, { forms: [answer], formsMax });
  }
  #forget(): void {
    const revision = this.#revision();
    if (revision === this.#of && this.#answers.size < ENTRIES_MAX) return;
    this.#answers.clear();
    this.#of = revision;
  }
}
/** All but the id. */
const keyOf = (query: Bytes): string => latin1(query.subarray(2));
