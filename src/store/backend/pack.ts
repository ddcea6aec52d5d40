import { crc32 } from "node:zlib";
import type { Bytes } from "../../lib/base/index.ts";
import { BackendDamaged, keyText, type PairCursor, type SpaceKey } from "./types.ts";

/**
 * The value of one database key: neighbouring pairs of one bucket, stored one after the other. A pack's key is at or below that of its
 * first pair, and above every pair of the previous pack. Layout, little-endian: u32 CRC-32 over the pack's key and all that follows; then
 * for each pair, in order of keys: u16 length of the key, u32 length of the value, key, value.
 */
export interface Pack {
  readonly key: SpaceKey;
  readonly stored: Buffer;
}
export type Pair = readonly [SpaceKey, Bytes];

export const PACK_HEAD_BYTES = 4;
export const PAIR_HEAD_BYTES = 6;

/** Node's native CRC-32: over a pack it takes a quarter of the time of our CRC-32C. */
const checksum = (packKey: SpaceKey, stored: Buffer): number =>
  crc32(stored.subarray(PACK_HEAD_BYTES), crc32(Buffer.from(packKey, "latin1")));

export const crcOf = (stored: Buffer): number => stored.readUInt32LE(0);

/** Writes the checksum into an otherwise complete pack. */
export function seal(packKey: SpaceKey, stored: Buffer): Pack {
  stored.writeUInt32LE(checksum(packKey, stored), 0);
  return { key: packKey, stored };
}

/** Throws BackendDamaged unless the checksum fits both the pack's key and its contents. */
export function verifyPack(packKey: SpaceKey, stored: Buffer): void {
  if (stored.length < PACK_HEAD_BYTES) throw new BackendDamaged(`the pack at ${keyText(packKey)} has no checksum`);
  if (checksum(packKey, stored) !== crcOf(stored)) throw new BackendDamaged(`checksum of the pack at ${keyText(packKey)} does not match`);
}

/** The pack must be verified. */
export class PackCursor implements PairCursor {
  readonly bytes: Buffer;
  keyFrom = 0;
  keyTo = 0;
  #end = PACK_HEAD_BYTES;
  /** Asking a buffer for its memory costs more than making a view. */
  readonly #memory: ArrayBufferLike;
  readonly #memoryOffset: number;

  constructor(stored: Buffer) {
    this.bytes = stored;
    this.#memory = stored.buffer;
    this.#memoryOffset = stored.byteOffset;
  }

  next(): boolean {
    const { bytes } = this;
    const at = this.#end;
    if (at >= bytes.length) return false;
    this.keyFrom = at + PAIR_HEAD_BYTES;
    this.keyTo = this.keyFrom + uint16At(bytes, at);
    this.#end = this.keyTo + uint16At(bytes, at + 2) + uint16At(bytes, at + 4) * 0x1_0000;
    return true;
  }

  key(): SpaceKey {
    return this.bytes.toString("latin1", this.keyFrom, this.keyTo);
  }
  value(): Bytes {
    return new Uint8Array(this.#memory, this.#memoryOffset + this.keyTo, this.#end - this.keyTo);
  }
}

const uint16At = (bytes: Bytes, at: number): number => (bytes[at] as number) | ((bytes[at + 1] as number) << 8);

/** All pairs of a verified pack; values are views of it. */
export function pairsOf(stored: Buffer): Pair[] {
  const pairs: Pair[] = [];
  for (const cursor = new PackCursor(stored); cursor.next();) pairs.push([cursor.key(), cursor.value()]);
  return pairs;
}

/** Searches the pairs in [from, to). Returns a view. */
export function valueIn(bytes: Buffer, from: number, to: number, key: SpaceKey): Bytes | undefined {
  for (let at = from; at < to;) {
    const keyAt = at + PAIR_HEAD_BYTES;
    const keyLength = bytes.readUInt16LE(at);
    const valueAt = keyAt + keyLength;
    const end = valueAt + bytes.readUInt32LE(at + 2);
    if (keyLength === key.length && isKeyAt(bytes, keyAt, key))
      return new Uint8Array(bytes.buffer, bytes.byteOffset + valueAt, end - valueAt);
    at = end;
  }
  return undefined;
}

/** Compares from the end, where neighbouring keys differ. */
function isKeyAt(bytes: Buffer, at: number, key: SpaceKey): boolean {
  for (let i = key.length - 1; i >= 0; i--) if (bytes[at + i] !== key.charCodeAt(i)) return false;
  return true;
}
