import { CACHE_ENTRY_BYTES } from "./limits.ts";
import type { StoredKeyValue } from "./record.ts";

interface Entry {
  readonly main: number;
  readonly sub: number;
  readonly kv: StoredKeyValue;
}

/**
 * Newest values by slot, in two generations: when the young one is full it replaces the old one, so that reads need no bookkeeping. An
 * entry stores its revision, and is only found under that. A hit does not renew an entry, so that a repeated range can use both halves.
 */
export class ValueCache {
  readonly #bytesMax: number;
  #young = new Map<number, Entry>();
  #old = new Map<number, Entry>();
  #youngBytes = 0;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  get(slot: number, main: number, sub: number): StoredKeyValue | undefined {
    const entry = this.#young.get(slot) ?? this.#old.get(slot);
    return entry !== undefined && entry.main === main && entry.sub === sub ? entry.kv : undefined;
  }

  set(slot: number, main: number, sub: number, kv: StoredKeyValue): void {
    this.#youngBytes += kv.encoded.length + CACHE_ENTRY_BYTES;
    this.#young.set(slot, { main, sub, kv });
    if (this.#youngBytes * 2 < this.#bytesMax) return;
    this.#old = this.#young;
    this.#young = new Map();
    this.#youngBytes = 0;
  }

  /** The key was written. Left here, the values that failed transactions read would fill the cache of a member without readers. */
  forget(slot: number): void {
    if (this.#young.size > 0) this.#young.delete(slot);
    if (this.#old.size > 0) this.#old.delete(slot);
  }
}
