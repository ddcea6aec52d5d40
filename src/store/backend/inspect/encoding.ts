import { BackendDamaged } from "../types.ts";

// LevelDB's low-level encodings, for the code that verifies a database's files before LevelDB opens them.

/** LevelDB rotates a checksum and adds a constant before storing it, so that a checksum over data with checksums in it stays reliable. */
export function maskCrc(crc: number): number {
  return ((((crc >>> 15) | (crc << 17)) >>> 0) + 0xa282ead8) >>> 0;
}

/** Reads LevelDB's variable-length fields in order. Throws BackendDamaged if one runs past the end. */
export class FieldReader {
  readonly #bytes: Buffer;
  readonly #path: string;
  #offset = 0;

  constructor(bytes: Buffer, path: string) {
    this.#bytes = bytes;
    this.#path = path;
  }

  get isAtEnd(): boolean {
    return this.#offset >= this.#bytes.length;
  }

  readVarint(): number {
    let value = 0;
    for (let factor = 1; !this.isAtEnd; factor *= 128) {
      const byte = this.#bytes[this.#offset++] as number;
      value += (byte & 0x7f) * factor;
      if (byte < 0x80) return value;
    }
    throw new BackendDamaged(`${this.#path}: a number runs past the end of its record`);
  }

  readBytes(length: number): Buffer {
    if (!(this.#offset + length <= this.#bytes.length)) throw new BackendDamaged(`${this.#path}: a field runs past the end of its record`);
    this.#offset += length;
    return this.#bytes.subarray(this.#offset - length, this.#offset);
  }

  /** Reads a length-prefixed field. */
  readLengthPrefixed(): Buffer {
    return this.readBytes(this.readVarint());
  }
}
