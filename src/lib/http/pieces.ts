import type { Bytes } from "../base/index.ts";
import { RoundRobin } from "../host/index.ts";
import type { StreamHandlers } from "./types.ts";

// Streams a large HTTP response that is generated in chunks, with backpressure, without blocking the event loop.

/** The response is aborted if the client reads nothing for this long. The value is kube-apiserver's --request-timeout. */
const STALL_MS_MAX = 60_000;
/** Runs the steps of all responses in turn, and yields to the event loop when their shared time budget is used up. */
const ROUND_ROBIN = new RoundRobin({ monotonicMs: () => performance.now(), soon: (run) => void setImmediate(run) });

export interface ChunkSink {
  /** Returns false if the next chunk must wait for `drained`. */
  write(bytes: Bytes): boolean;
  end(): void;
  /** Ends the response so that the client knows that it is incomplete. */
  abort(): void;
}

/** Produces and writes a response chunk by chunk, round-robin with all other such responses of this thread. */
export class ChunkedResponseWriter implements StreamHandlers {
  readonly #sink: ChunkSink;
  /** Undefined once the response has ended. */
  #chunks: Iterator<Bytes> | undefined;
  readonly #stallTimer = setTimeout(() => this.#abort(), STALL_MS_MAX).unref();

  constructor(chunks: Iterable<Bytes>, sink: ChunkSink) {
    this.#chunks = chunks[Symbol.iterator]();
    this.#sink = sink;
    this.drained();
  }

  /** Called when the sink accepts data again. */
  drained(): void {
    ROUND_ROBIN.add(this.#step);
  }
  /** Called when the client is gone, or the response has ended. */
  closed(): void {
    this.#chunks = undefined;
    clearTimeout(this.#stallTimer);
  }

  /** Writes one chunk. Returns true if it should be called again, and false if the sink is full or the response has ended. */
  readonly #step = (): boolean => {
    if (this.#chunks === undefined) return false;
    this.#stallTimer.refresh();
    try {
      const next = this.#chunks.next();
      if (!next.done) return next.value.length === 0 || this.#sink.write(next.value);
      this.closed();
      this.#sink.end();
    } catch {
      this.#abort();
    }
    return false;
  };
  #abort(): void {
    this.closed();
    this.#sink.abort();
  }
}
