import { type Bytes, NO_BYTES } from "./bytes.ts";

/**
 * Accumulates incoming chunks in one growing buffer. Keeping a list of chunks would use a hundred times their size if a
 * client sent single bytes, and each slice would keep the socket's whole read buffer alive.
 */
export class ByteCollector {
  #buffer: Bytes = NO_BYTES;
  #length = 0;

  get length(): number {
    return this.#length;
  }
  append(chunk: Bytes): void {
    const length = this.#length + chunk.length;
    if (length > this.#buffer.length) {
      const grown = Buffer.allocUnsafe(Math.max(length, 2 * this.#buffer.length));
      grown.set(this.#buffer);
      this.#buffer = grown;
    }
    this.#buffer.set(chunk, this.#length);
    this.#length = length;
  }
  /** Returns all bytes and empties the collector. The caller owns the result. */
  take(): Bytes {
    const bytes = this.#length === this.#buffer.length ? this.#buffer : this.#buffer.subarray(0, this.#length);
    this.#buffer = NO_BYTES;
    this.#length = 0;
    return bytes;
  }
}
