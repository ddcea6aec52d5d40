import { KEY_ORDER_AFTER_MISSES, KEY_ORDER_SHARE_MAX } from "../limits.ts";

/** This is the half-open range of keys [from, to). It has no upper end if `to` is undefined. */
export interface KeyBounds {
  readonly from: string;
  readonly to: string | undefined;
}

export const isWithin = ({ from, to }: KeyBounds, key: string): boolean => from <= key && (to === undefined || key < to);

const NO_OFFSETS = new Uint16Array(0);

/**
 * Holds the records of one block of the revision log in the order of their keys, so that all lagging watchers share one pass over
 * the block, whatever their ranges and whenever they arrive. Each of them then finds its records with a binary search.
 */
export class KeyOrder {
  readonly #keyAt: (offset: number) => string;
  #offsets = NO_OFFSETS;
  /** The records from this offset on were appended after the last sort. */
  sortedEnd = 0;
  /** This counts the unsorted records that walks have visited in vain. */
  misses = 0;

  constructor(keyAt: (offset: number) => string) {
    this.#keyAt = keyAt;
  }

  /** A sort costs as much as several walks, so a single watcher never pays for one. */
  get isWorthSorting(): boolean {
    return this.misses >= KEY_ORDER_AFTER_MISSES;
  }

  sort(end: number): void {
    const keys = Array.from({ length: end }, (_, offset) => this.#keyAt(offset));
    const byKey = (a: number, b: number): number => (keys[a] === keys[b] ? 0 : (keys[a] as string) < (keys[b] as string) ? -1 : 1);
    this.#offsets = Uint16Array.from(keys.map((_, offset) => offset).sort(byKey));
    this.sortedEnd = end;
    this.misses = 0;
  }

  /** Returns the ascending offsets of the sorted records within the bounds, or undefined if they are so many that a walk is cheaper. */
  select(bounds: KeyBounds): Uint16Array | undefined {
    const first = this.#countBelow(bounds.from);
    if (first === this.sortedEnd || !isWithin(bounds, this.#keyAt(this.#offsets[first] as number))) return NO_OFFSETS;
    const end = bounds.to === undefined ? this.sortedEnd : this.#countBelow(bounds.to);
    return end - first > this.sortedEnd * KEY_ORDER_SHARE_MAX ? undefined : this.#offsets.slice(first, end).sort();
  }

  #countBelow(key: string): number {
    let [low, high] = [0, this.sortedEnd];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.#keyAt(this.#offsets[middle] as number) < key) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
