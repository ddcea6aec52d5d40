import { type Bytes, borrowBuffer, releaseBuffer } from "../../lib/base/index.ts";
import { PACK_BYTES, PACK_PAIRS_MAX, RUN_BUFFER_BYTES, RUN_BUFFER_BYTES_MAX, RUN_BUFFER_PACKS } from "./limits.ts";
import { PACK_HEAD_BYTES, PAIR_HEAD_BYTES, type Pack, seal, valueIn } from "./pack.ts";
import type { SpaceKey } from "./types.ts";

/** Builds packs from pairs of one bucket, which are added in order of their keys and written directly in their stored form. */
export class PackRun {
  readonly #packs: Pack[] = [];
  readonly #borrowed: Buffer[] = [];
  #bytes: Buffer;
  /** Offsets of the open pack in `#bytes`. */
  #start = 0;
  #end = PACK_HEAD_BYTES;
  #pairs = 0;
  #key: SpaceKey | undefined;
  /** The key added last. */
  last: SpaceKey = "";

  /** `under` is the key of the first pack if it replaces a stored one. */
  constructor(bufferBytes: number, under?: SpaceKey) {
    this.#bytes = Buffer.allocUnsafeSlow(Math.max(bufferBytes, PACK_HEAD_BYTES));
    this.#key = under;
  }

  add(key: SpaceKey, value: Bytes): void {
    const at = this.#addKey(key, value.length);
    this.#bytes.set(value, at);
  }

  /** Adds a pair, and returns the place for its value. */
  reserve(key: SpaceKey, valueLength: number): Buffer {
    const at = this.#addKey(key, valueLength);
    return this.#bytes.subarray(at, at + valueLength);
  }

  /** Gives the buffers back. Neither its packs nor the values from `get` may be read afterwards. */
  release(): void {
    for (const buffer of this.#borrowed.splice(0)) releaseBuffer(buffer);
  }

  /** Returns the offset of the value. */
  #addKey(key: SpaceKey, valueLength: number): number {
    if (this.#pairs >= PACK_PAIRS_MAX || this.#end - this.#start >= PACK_BYTES) this.#close();
    const keyLength = key.length;
    const end = this.#end + PAIR_HEAD_BYTES + keyLength + valueLength;
    const bytes = end > this.#bytes.length ? this.#move(end - this.#start) : this.#bytes;
    let at = this.#end;
    bytes[at++] = keyLength;
    bytes[at++] = keyLength >>> 8;
    bytes[at++] = valueLength;
    bytes[at++] = valueLength >>> 8;
    bytes[at++] = valueLength >>> 16;
    bytes[at++] = valueLength >>> 24;
    for (let i = 0; i < keyLength; i++) bytes[at++] = key.charCodeAt(i);
    this.#end = at + valueLength;
    this.#pairs++;
    this.#key ??= key;
    this.last = key;
    return at;
  }

  get(key: SpaceKey): Bytes | undefined {
    if (this.#pairs > 0 && this.#key !== undefined && key >= this.#key) {
      return valueIn(this.#bytes, this.#start + PACK_HEAD_BYTES, this.#end, key);
    }
    const pack = this.#packs[this.find(key)];
    return pack === undefined ? undefined : valueIn(pack.stored, PACK_HEAD_BYTES, pack.stored.length, key);
  }

  /** Position of the closed pack that may contain `key`; -1 when all start above it. */
  find(key: SpaceKey): number {
    let low = 0;
    let high = this.#packs.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#packs[middle] as Pack).key <= key) low = middle + 1;
      else high = middle;
    }
    return low - 1;
  }

  /** Ends the run; nothing may be added afterwards. */
  finish(): readonly Pack[] {
    if (this.#pairs > 0) this.#close();
    return this.#packs;
  }

  #close(): void {
    this.#packs.push(seal(this.#key as SpaceKey, this.#bytes.subarray(this.#start, this.#end)));
    this.#start = this.#end;
    this.#end += PACK_HEAD_BYTES;
    this.#pairs = 0;
    this.#key = undefined;
  }

  /** Moves the open pack to a new buffer with room for `needed` bytes; closed packs stay where they are. */
  #move(needed: number): Buffer {
    const open = this.#bytes.subarray(this.#start, Math.min(this.#end, this.#bytes.length));
    const usual = Math.min(this.#bytes.length * 2, RUN_BUFFER_BYTES);
    this.#bytes = borrowBuffer(Math.max(needed, usual, Math.min(needed * RUN_BUFFER_PACKS, RUN_BUFFER_BYTES_MAX)));
    this.#borrowed.push(this.#bytes);
    this.#bytes.set(open);
    this.#end -= this.#start;
    this.#start = 0;
    return this.#bytes;
  }
}
