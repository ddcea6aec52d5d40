import type { Steps, WorkMeter } from "../../lib/base/index.js";

// A stable sort for large range results. It is a generator that yields whenever its WorkMeter runs out, so that it does
// not block the member.

/** Compares two elements by their indexes, and gives an upper bound for the work of a comparison. */
export interface Ordering {
  compare(a: number, b: number): number;
  readonly work: number;
}

/** Returns the indexes 0 .. length - 1 in stable sorted order. It is a merge sort, because the built-in sort cannot pause. */
export function* sortedIndexes(length: number, ordering: Ordering, meter: WorkMeter): Steps<Uint32Array> {
  const merge = new Merge(length, ordering);
  const batch = Math.ceil(BATCH_WORK / ordering.work);
  while (!merge.isDone) if (meter.spend(merge.advance(batch) * ordering.work)) yield;
  return merge.from;
}
const BATCH_WORK = 1_024;

/** The state of a bottom-up merge sort. The loop is outside the generator, where V8 optimizes it better. */
class Merge {
  from: Uint32Array;
  #to: Uint32Array;
  readonly #ordering: Ordering;
  /** The length of the sorted runs in `source`. */
  #width = 1;
  /** The two runs that are being merged are [left, middle) and [right, end). `out` is the next index in `target`. */
  #left = 0;
  #middle = 0;
  #right = 0;
  #end = 0;
  #out = 0;

  constructor(length: number, ordering: Ordering) {
    this.from = new Uint32Array(length);
    for (let i = 0; i < length; i++) this.from[i] = i;
    this.#to = new Uint32Array(length);
    this.#ordering = ordering;
  }
  get isDone(): boolean {
    return this.#width >= this.from.length;
  }

  /** Merges up to `count` elements of the current pass, and returns how many it merged. */
  advance(count: number): number {
    const { from } = this;
    const placed = Math.min(count, from.length - this.#out);
    for (let i = 0; i < placed; i++) {
      if (this.#out === this.#end) this.#nextRuns();
      const takesLeft =
        this.#right === this.#end ||
        (this.#left < this.#middle && this.#ordering.compare(from[this.#left] as number, from[this.#right] as number) <= 0);
      this.#to[this.#out++] = from[takesLeft ? this.#left++ : this.#right++] as number;
    }
    if (this.#out === from.length) {
      [this.from, this.#to] = [this.#to, from];
      this.#width *= 2;
      this.#out = 0;
      this.#end = 0;
    }
    return placed;
  }
  #nextRuns(): void {
    this.#left = this.#out;
    this.#middle = Math.min(this.#left + this.#width, this.from.length);
    this.#right = this.#middle;
    this.#end = Math.min(this.#middle + this.#width, this.from.length);
  }
}
