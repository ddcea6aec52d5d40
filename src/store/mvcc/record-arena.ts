import { type Bytes, NO_BYTES } from "../../lib/base/index.js";
import { ARENA_BYTES_MAX } from "./limits.js";

/** Holds the records of one long range in a few large buffers. Thousands of small ones would cause several full collections. */
export class RecordArena {
  #memory = NO_BYTES.buffer;
  #used = 0;

  /** Returns a copy. `expectedBytes` estimates the size of this record and of all that will follow. */
  add(record: Bytes, expectedBytes: number): Bytes {
    if (this.#used + record.length > this.#memory.byteLength) {
      this.#memory = Buffer.allocUnsafeSlow(Math.max(record.length, Math.min(Math.ceil(expectedBytes), ARENA_BYTES_MAX))).buffer;
      this.#used = 0;
    }
    const copy = Buffer.from(this.#memory, this.#used, record.length);
    copy.set(record);
    this.#used += record.length;
    return copy;
  }
}
