import { BackendDamaged } from "../types.js";

// LevelDB's low-level encodings, for the code that verifies a database's files before LevelDB opens them.

/** LevelDB rotates and shifts stored checksums, so that a checksum over data that contains checksums stays reliable. */
export function maskCrc(crc: number): number {
  return ((((crc >>> 15) | (crc << 17)) >>> 0) + 0xa282ead8) >>> 0;
}

/** Reads LevelDB's variable-length fields in order. Throws BackendDamaged if one runs past the end. */
export class FieldReader {
  readonly #bytes: Buffer;
  readonly #path: string;
  #at = 0;

  constructor(bytes: Buffer, path: string) {
    this.#bytes = bytes;
    this.#path = path;
  }

  get isAtEnd(): boolean {
    return this.#at >= this.#bytes.length;
  }

  varint(): number {
    let value = 0;
    for (let factor = 1; !this.isAtEnd; factor *= 128) {
      const byte = this.#bytes[this.#at++] as number;
      value += (byte & 0x7f) * factor;
      if (byte < 0x80) return value;
    }
    throw new BackendDamaged(`${this.#path}: a number runs past the end of its record`);
  }

  take(length: number): Buffer {
    if (!(this.#at + length <= this.#bytes.length)) throw new BackendDamaged(`${this.#path}: a field runs past the end of its record`);
    this.#at += length;
    return this.#bytes.subarray(this.#at - length, this.#at);
  }

  /** Reads a length-prefixed field. */
  prefixed(): Buffer {
    return this.take(this.varint());
  }
}
