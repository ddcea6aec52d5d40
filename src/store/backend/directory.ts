import { STALE_PACKS_MIN } from "./limits.ts";
import type { SpaceKey } from "./types.ts";

/** The keys of all packs in order, in memory: finds the pack of a key without reading the database. */
export class Directory {
  #keys: SpaceKey[] = [];
  /** Removed from the database but still in `#keys`. A lookup that hits one finds no pack, which is equivalent to an empty one. */
  readonly #stale = new Set<SpaceKey>();
  /** A range looks up the neighbouring keys of one pack after each other. */
  #lastFound = 0;

  get size(): number {
    return this.#keys.length;
  }

  at(position: number): SpaceKey | undefined {
    return this.#keys[position];
  }

  /** Position of the last pack whose key is at or below `key`; -1 when there is none. */
  find(key: SpaceKey): number {
    const keys = this.#keys;
    const last = this.#lastFound;
    if (last + 1 < keys.length && (keys[last] as SpaceKey) <= key && key < (keys[last + 1] as SpaceKey)) return last;
    let low = 0;
    let high = keys.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((keys[middle] as SpaceKey) <= key) low = middle + 1;
      else high = middle;
    }
    this.#lastFound = Math.max(0, low - 1);
    return low - 1;
  }

  add(key: SpaceKey): void {
    this.#stale.delete(key);
    const before = this.find(key);
    if (this.#keys[before] === key) return;
    if (before === this.#keys.length - 1) this.#keys.push(key);
    else this.#keys.splice(before + 1, 0, key);
  }

  /** Keys are removed in bulk once half of them are stale: each single removal would move the rest of the array. */
  remove(key: SpaceKey): void {
    this.#stale.add(key);
    if (this.#stale.size < STALE_PACKS_MIN || this.#stale.size * 2 < this.#keys.length) return;
    this.#keys = this.#keys.filter((kept) => !this.#stale.has(kept));
    this.#stale.clear();
  }
}
