import type { Bytes } from "../../lib/base/index.ts";

/** Passes chunks from a writer to a reader. `close` ends the queue after the queued chunks, `fail` at once. */
export class ByteQueue<T extends { readonly length: number } = Bytes> implements AsyncIterable<T> {
  #chunks: T[] = [];
  #bytes = 0;
  #over = false;
  #error: Error | undefined;
  #wake: (() => void) | undefined;
  readonly #onDrained: () => void;
  readonly #onLeft: () => void;
  constructor(handlers: { readonly drained: () => void; readonly left: () => void }) {
    this.#onDrained = handlers.drained;
    this.#onLeft = handlers.left;
  }

  get queuedBytes(): number {
    return this.#bytes;
  }
  push(chunk: T): void {
    if (this.#over) return;
    this.#chunks.push(chunk);
    this.#bytes += chunk.length;
    this.#wake?.();
  }
  close(): void {
    this.#over = true;
    this.#wake?.();
  }
  fail(error: Error): void {
    this.#error = error;
    this.close();
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<T, void, undefined> {
    for await (const chunks of this.together()) yield* chunks;
  }
  /** Returns all chunks since the last read together. */
  async *together(): AsyncGenerator<readonly T[], void, undefined> {
    try {
      for (;;) {
        if (this.#error !== undefined) throw this.#error;
        if (this.#chunks.length > 0) {
          const taken = this.#chunks;
          this.#chunks = [];
          this.#bytes = 0;
          this.#onDrained();
          yield taken;
        } else if (this.#over) return;
        else {
          await new Promise<void>((resolve) => {
            this.#wake = resolve;
          });
          this.#wake = undefined;
        }
      }
    } finally {
      this.#over = true;
      this.#onLeft();
    }
  }
}
