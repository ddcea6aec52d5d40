import { type Bytes, fromLatin1 } from "../../../lib/base/index.ts";
import { OUTPUT_BATCH_BYTES } from "../limits.ts";
import type { ByteString } from "../syntax/byte-string.ts";

const LINE_FEED = 10;

/** Collects standard output into batches. Nothing that was written in one call is split between two batches. */
export class Output {
  readonly #write: (bytes: Bytes) => void;
  #batch = Buffer.allocUnsafe(0);
  #used = 0;

  constructor(write: (bytes: Bytes) => void) {
    this.#write = write;
  }

  text(text: ByteString): void {
    if (text.length > OUTPUT_BATCH_BYTES) return this.bytes(fromLatin1(text));
    this.#reserve(text.length);
    this.#used += this.#batch.write(text, this.#used, "latin1");
  }

  line(text: ByteString = ""): void {
    this.text(`${text}\n`);
  }

  bytes(bytes: Bytes): void {
    if (bytes.length > OUTPUT_BATCH_BYTES) {
      this.flush();
      return this.#write(bytes);
    }
    this.#reserve(bytes.length);
    this.#batch.set(bytes, this.#used);
    this.#used += bytes.length;
  }

  bytesLine(bytes: Bytes): void {
    this.bytes(bytes);
    this.#reserve(1);
    this.#batch[this.#used++] = LINE_FEED;
  }

  flush(): void {
    if (this.#used === 0) return;
    const filled = this.#batch.subarray(0, this.#used);
    // The stream may still hold the filled part, so only the rest is used again.
    this.#batch = this.#batch.subarray(this.#used);
    this.#used = 0;
    this.#write(filled);
  }

  #reserve(length: number): void {
    if (this.#used + length <= this.#batch.length) return;
    this.flush();
    this.#batch = Buffer.allocUnsafe(OUTPUT_BATCH_BYTES);
  }
}
