import { constants, crc32, deflateRawSync } from "node:zlib";
import { type Bytes, concatBytes } from "../base/index.ts";
import { GZIP_FIELDS } from "./response.ts";
import type { ByteSink, StreamResponse } from "./types.ts";

/** The gzip header (RFC 1952): deflate, no name, no time, and an unknown operating system. */
const GZIP_HEADER = Uint8Array.of(0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 0, 0xff);
/** This empty stored block makes a reader hand out all that came before it. */
const SYNC_MARKER = Uint8Array.of(0, 0, 0, 0xff, 0xff);
/** Smaller chunks are sent as they are. Setting up a compressor for each event and watcher would cost more than the whole rest of a watch. */
const COMPRESSED_BYTES_MIN = 16 * 1024;

function storedBlock(chunk: Bytes): Bytes {
  const header = Buffer.alloc(5);
  header.writeUInt16LE(chunk.length, 1);
  header.writeUInt16LE(~chunk.length & 0xffff, 3);
  return concatBytes([header, chunk, SYNC_MARKER]);
}

/** Encodes each chunk independently, because keeping a compressor would cost 256 KB for each client that does not read. */
class GzipEncoder {
  #checksum = 0;
  #length = 0;

  encode(chunk: Bytes): Bytes {
    if (chunk.length === 0) return chunk;
    this.#checksum = crc32(chunk, this.#checksum);
    this.#length += chunk.length;
    return chunk.length < COMPRESSED_BYTES_MIN
      ? storedBlock(chunk)
      : deflateRawSync(chunk, { level: 1, finishFlush: constants.Z_SYNC_FLUSH });
  }

  /** The stream ends with an empty final deflate block (the bytes 03 00), the checksum, and the uncompressed length. */
  finish(): Bytes {
    const tail = Buffer.alloc(10);
    tail[0] = 0x03;
    tail.writeUInt32LE(this.#checksum, 2);
    tail.writeUInt32LE(this.#length >>> 0, 6);
    return tail;
  }
}

export function* gzipChunks(chunks: Iterable<Bytes>): Generator<Bytes> {
  const encoder = new GzipEncoder();
  yield GZIP_HEADER;
  for (const chunk of chunks) yield encoder.encode(chunk);
  yield encoder.finish();
}

function gzipSink(sink: ByteSink): ByteSink {
  const encoder = new GzipEncoder();
  sink.write(GZIP_HEADER);
  return {
    write: (bytes) => sink.write(encoder.encode(bytes)),
    end: () => {
      sink.write(encoder.finish());
      sink.end();
    },
    get queuedBytes() {
      return sink.queuedBytes;
    },
  };
}

/** Returns the stream in the gzip encoding. The client can decode each write as soon as it arrives. */
export const gzipStream = (response: StreamResponse): StreamResponse => ({
  ...response,
  headers: new Map([...response.headers, ...GZIP_FIELDS]),
  start: (sink) => response.start(gzipSink(sink)),
});
