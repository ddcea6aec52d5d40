import type { Steps, WorkMeter } from "../../lib/base/index.ts";

// A stable sort for large range results. It is a generator that yields whenever its WorkMeter runs out, so that it does
// not block the member.

export interface Ordering {
  /** Compares the two elements that have these indexes. */
  compare(a: number, b: number): number;
  /** An upper bound for the cost of one comparison, in the units of the WorkMeter. Comparing two numbers costs 1. */
  readonly comparisonCost: number;
}

/** Returns the indexes 0 .. length - 1 in stable sorted order. It is a merge sort, because the built-in sort cannot pause. */
export function* sortedIndexes(length: number, ordering: Ordering, meter: WorkMeter): Steps<Uint32Array> {
  const merge = new MergeSortState(length, ordering);
  const batchSize = Math.ceil(BATCH_WORK / ordering.comparisonCost);
  while (!merge.isDone) {
    const mergedCount = merge.advance(batchSize);
    if (meter.spend(mergedCount * ordering.comparisonCost)) yield;
  }
  return merge.source;
}

/** The amount of work between two checks of the meter. */
const BATCH_WORK = 1_024;

/** The state of a bottom-up merge sort. The loop is outside the generator, where V8 optimizes it better. */
class MergeSortState {
  /** Each pass merges the runs of `source` into `target`, and then swaps the two. After the last pass, this holds the result. */
  source: Uint32Array;
  #target: Uint32Array;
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
    this.source = new Uint32Array(length);
    for (let i = 0; i < length; i++) this.source[i] = i;
    this.#target = new Uint32Array(length);
    this.#ordering = ordering;
  }
  get isDone(): boolean {
    return this.#width >= this.source.length;
  }

  /** Merges up to `count` elements of the current pass, and returns how many it merged. */
  advance(count: number): number {
    const { source } = this;
    const placed = Math.min(count, source.length - this.#out);
    for (let i = 0; i < placed; i++) {
      if (this.#out === this.#end) this.#nextRuns();
      const takesLeft =
        this.#right === this.#end ||
        (this.#left < this.#middle && this.#ordering.compare(source[this.#left] as number, source[this.#right] as number) <= 0);
      this.#target[this.#out++] = source[takesLeft ? this.#left++ : this.#right++] as number;
    }
    if (this.#out === source.length) {
      [this.source, this.#target] = [this.#target, source];
      this.#width *= 2;
      this.#out = 0;
      this.#end = 0;
    }
    return placed;
  }
  #nextRuns(): void {
    this.#left = this.#out;
    this.#middle = Math.min(this.#left + this.#width, this.source.length);
    this.#right = this.#middle;
    this.#end = Math.min(this.#middle + this.#width, this.source.length);
  }
}

const RADIX_BITS = 8;
const RADIX_MASK = 2 ** RADIX_BITS - 1;

/** Like `sortedIndexes` for unsigned 32-bit keys. It is a radix sort, which needs two to four passes instead of one for each doubling. */
export function* indexesByInteger(keys: ArrayLike<number>, meter: WorkMeter): Steps<Uint32Array> {
  let [source, target] = [new Uint32Array(keys.length), new Uint32Array(keys.length)];
  let usedBits = 0;
  yield* inBatches(keys.length, meter, (from, to) => {
    for (let i = from; i < to; i++) {
      source[i] = i;
      usedBits |= keys[i] as number;
    }
  });
  for (let shift = 0; shift < 32 - Math.clz32(usedBits); shift += RADIX_BITS) {
    yield* sortByDigit({ keys, source, target, shift }, meter);
    [source, target] = [target, source];
  }
  return source;
}

interface RadixPass {
  readonly keys: ArrayLike<number>;
  readonly source: Uint32Array;
  readonly target: Uint32Array;
  readonly shift: number;
}

function* sortByDigit({ keys, source, target, shift }: RadixPass, meter: WorkMeter): Steps<void> {
  const digitAt = (index: number): number => ((keys[index] as number) >>> shift) & RADIX_MASK;
  const starts = new Array<number>(RADIX_MASK + 2).fill(0);
  yield* inBatches(keys.length, meter, (from, to) => {
    for (let i = from; i < to; i++) (starts[digitAt(i) + 1] as number)++;
  });
  for (let digit = 1; digit <= RADIX_MASK; digit++) (starts[digit] as number) += starts[digit - 1] as number;
  yield* inBatches(keys.length, meter, (from, to) => {
    for (let i = from; i < to; i++) target[(starts[digitAt(source[i] as number)] as number)++] = source[i] as number;
  });
}

function* inBatches(length: number, meter: WorkMeter, run: (from: number, to: number) => void): Steps<void> {
  for (let from = 0; from < length; from += BATCH_WORK) {
    const to = Math.min(from + BATCH_WORK, length);
    run(from, to);
    if (meter.spend(to - from)) yield;
  }
}
