import { constants, crc32, deflateRawSync } from "node:zlib";
import type { Bytes } from "../base/index.js";
import { RoundRobin } from "../host/index.js";
import type { StreamHandlers } from "./types.js";

// Streams a large HTTP response that is generated in chunks, with backpressure and optional gzip, without blocking the event loop.

/** The response is aborted if the client reads nothing for this long. The value is kube-apiserver's --request-timeout. */
const STALL_MS_MAX = 60_000;
const ROUND_ROBIN = new RoundRobin({ monotonicMs: () => performance.now(), soon: (run) => void setImmediate(run) });

export interface PieceSink {
  /** Returns false if the next chunk must wait for `drained`. */
  write(bytes: Bytes): boolean;
  end(): void;
  /** Ends the response so that the client knows that it is incomplete. */
  abort(): void;
}

/** Produces and writes a response chunk by chunk, round-robin with all other such responses of this thread. */
export class PieceWriter implements StreamHandlers {
  readonly #sink: PieceSink;
  /** Undefined once the response has ended. */
  #pieces: Iterator<Bytes> | undefined;
  readonly #stallTimer = setTimeout(() => this.#abort(), STALL_MS_MAX).unref();

  constructor(pieces: Iterable<Bytes>, sink: PieceSink) {
    this.#pieces = pieces[Symbol.iterator]();
    this.#sink = sink;
    this.drained();
  }

  drained(): void {
    ROUND_ROBIN.add(this.#step);
  }
  closed(): void {
    this.#pieces = undefined;
    clearTimeout(this.#stallTimer);
  }

  readonly #step = (): boolean => {
    if (this.#pieces === undefined) return false;
    this.#stallTimer.refresh();
    try {
      const next = this.#pieces.next();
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

/** The gzip header (RFC 1952): deflate, no name, no time, and an unknown operating system. */
const GZIP_HEAD = Uint8Array.of(0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 0, 0xff);

/** Compresses each chunk independently, because keeping a compressor would cost 256 KB for each client that does not read. */
export function* gzippedPieces(pieces: Iterable<Bytes>): Generator<Bytes> {
  let checksum = 0;
  let length = 0;
  yield GZIP_HEAD;
  for (const piece of pieces) {
    if (piece.length > 0) checksum = crc32(piece, checksum);
    length += piece.length;
    yield piece.length === 0 ? piece : deflateRawSync(piece, { level: 1, finishFlush: constants.Z_SYNC_FLUSH });
  }
  // An empty last block, then the checksum and the length.
  const tail = Buffer.alloc(10);
  tail[0] = 0x03;
  tail.writeUInt32LE(checksum, 2);
  tail.writeUInt32LE(length >>> 0, 6);
  yield tail;
}
