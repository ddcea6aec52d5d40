import { type Bytes, borrowBuffer, NO_BYTES } from "../../lib/base/index.js";
import { ARENA_BUFFER_BYTES } from "./limits.js";

/** The records of a long range are copied into pooled buffers, because new ones would cause several full garbage collections. */
export class RecordArena {
  readonly buffers: Bytes[] = [];
  #current = NO_BYTES;
  #used = 0;

  /** Returns a copy. */
  add(record: Bytes): Bytes {
    if (this.#used + record.length > this.#current.length) {
      this.#current = borrowBuffer(Math.max(record.length, ARENA_BUFFER_BYTES));
      this.buffers.push(this.#current);
      this.#used = 0;
    }
    const copy = this.#current.subarray(this.#used, this.#used + record.length);
    copy.set(record);
    this.#used += record.length;
    return copy;
  }
}
