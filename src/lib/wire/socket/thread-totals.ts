const THREADS = ["store", "api"] as const;
/** Totals are stored in these units, so that they fit in 32 bits. */
const UNIT_BYTES = 1024;

/**
 * Lets the store's thread and the API server's thread see how much memory the other's connections use, so that they can
 * share one limit. Each thread writes only its own cell of a SharedArrayBuffer.
 */
export class ThreadTotals {
  readonly buffer: SharedArrayBuffer;
  readonly #cells: Int32Array;
  readonly #ownIndex: number;

  constructor(thread: (typeof THREADS)[number], buffer = new SharedArrayBuffer(THREADS.length * Int32Array.BYTES_PER_ELEMENT)) {
    this.buffer = buffer;
    this.#cells = new Int32Array(buffer);
    this.#ownIndex = THREADS.indexOf(thread);
  }

  publish(bytes: number): void {
    Atomics.store(this.#cells, this.#ownIndex, Math.ceil(bytes / UNIT_BYTES));
  }
  get otherBytes(): number {
    return Atomics.load(this.#cells, 1 - this.#ownIndex) * UNIT_BYTES;
  }
}
