import { type Bytes, latin1 } from "../../lib/base/index.ts";
import { CACHE_UNSORTED_KEYS_MAX } from "./limits.ts";
import type { Entry } from "./types.ts";

const compareKeys = (a: Entry, b: Entry): number => Buffer.compare(a.keyBytes, b.keyBytes);

/** Returns the position of the first entry whose key is not below `name`. Texts in Latin-1 have the order of their bytes. */
function findPosition(sorted: readonly Entry[], name: string): number {
  let [low, high] = [0, sorted.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (latin1((sorted[middle] as Entry).keyBytes) < name) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Holds entries by their keys in Latin-1. A reader that lists them after each change pays for a copy, and not for a sort. */
export class SortedEntries {
  readonly #byName = new Map<string, Entry>();
  #sorted: readonly Entry[] | undefined;
  /** These keys have changed since `#sorted` was made. */
  readonly #changed = new Set<string>();

  constructor(entries: readonly Entry[]) {
    for (const entry of entries) this.set(entry);
  }

  get size(): number {
    return this.#byName.size;
  }
  get(name: string): Entry | undefined {
    return this.#byName.get(name);
  }
  set(entry: Entry): void {
    const name = latin1(entry.keyBytes);
    this.#byName.set(name, entry);
    this.#markChanged(name);
  }
  delete(key: Bytes): void {
    const name = latin1(key);
    this.#byName.delete(name);
    this.#markChanged(name);
  }

  /** The result is frozen, and is the same array until an entry changes. */
  list(): readonly Entry[] {
    this.#sorted ??= Object.freeze([...this.#byName.values()].sort(compareKeys));
    if (this.#changed.size === 0) return this.#sorted;
    const sorted = [...this.#sorted];
    for (const name of this.#changed) {
      const position = findPosition(sorted, name);
      const [listed, current] = [sorted[position], this.#byName.get(name)];
      const isListed = listed !== undefined && latin1(listed.keyBytes) === name;
      sorted.splice(position, isListed ? 1 : 0, ...(current === undefined ? [] : [current]));
    }
    this.#changed.clear();
    this.#sorted = Object.freeze(sorted);
    return this.#sorted;
  }

  #markChanged(name: string): void {
    if (this.#sorted === undefined) return;
    this.#changed.add(name);
    if (this.#changed.size <= CACHE_UNSORTED_KEYS_MAX) return;
    this.#changed.clear();
    this.#sorted = undefined;
  }
}
