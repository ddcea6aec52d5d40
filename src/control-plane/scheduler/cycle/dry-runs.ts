import type { Changes } from "./changes.ts";
import { WORTHS_MAX } from "./limits.ts";

/** Cached results of preemption trials for one kind of pod; valid for a node until it changes. */
export class DryRuns<T> {
  readonly #changes: Changes;
  /** By slot: the result, and the node's latest change at that time. */
  readonly #results: (T | undefined)[] = [];
  readonly #after: number[] = [];
  readonly #worths: number[] = [];
  readonly #worthOf: (result: T) => string;
  /** Numbers that stand for equally good results. */
  readonly #numbers = new Map<string, number>();
  #next = 0;
  /** `worthOf`: returns equal texts for equally good results. */
  constructor(changes: Changes, worthOf: (result: T) => string) {
    this.#changes = changes;
    this.#worthOf = worthOf;
  }
  /** Returns undefined if the node was not tried since its last change. */
  known(slot: number): T | undefined {
    return this.#after[slot] === this.#changes.latest(slot) ? this.#results[slot] : undefined;
  }
  set(slot: number, result: T): void {
    this.#results[slot] = result;
    this.#after[slot] = this.#changes.latest(slot);
    this.#worths[slot] = this.#numberOf(this.#worthOf(result));
  }
  /**
   * Whether the first node's cached result is as good as the other's. Compares numbers only, because there are hundreds of results, spread
   * over the memory.
   */
  isAsGood(slot: number, other: number): boolean {
    return this.#worths[slot] === this.#worths[other] && this.#after[slot] === this.#changes.latest(slot);
  }
  #numberOf(worth: string): number {
    const known = this.#numbers.get(worth);
    if (known !== undefined) return known;
    if (this.#numbers.size >= WORTHS_MAX) this.#numbers.clear();
    this.#numbers.set(worth, this.#next);
    return this.#next++;
  }
}
