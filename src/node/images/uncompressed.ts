import { pipeline, Readable, type Transform } from "node:stream";
import * as zlib from "node:zlib";
import { type Bytes, NO_BYTES } from "../../lib/base/index.js";
import type { ByteSource } from "./blob-store.js";
import { beginsZstdFrame, ImageFormatError, ZstdFrames } from "./format/index.js";

const CHUNKS = { chunkSize: 128 * 1024 };
const GZIP = Buffer.from([0x1f, 0x8b]);
const MAGIC_BYTES = 4;

/** Node.js has this from 22.15 on. */
interface NewerZlib {
  readonly createZstdDecompress?: (options: { readonly chunkSize: number }) => Transform;
}

/** A source's bytes, uncompressed if it is compressed. Its first bytes tell, because media types are often wrong. */
export async function* uncompressed(source: ByteSource): AsyncGenerator<Bytes> {
  const { begin, all } = await peek(source);
  const { createZstdDecompress } = zlib as NewerZlib;
  if (begin.subarray(0, GZIP.length).equals(GZIP)) yield* through(zlib.createGunzip(CHUNKS), all);
  else if (!beginsZstdFrame(begin)) yield* all;
  else if (createZstdDecompress === undefined) yield* (await import("./unzstd.js")).unzstd(all);
  // Node.js 22 and 24 stop after the first frame, and podman's zstd:chunked has one for each file.
  else for await (const frame of zstdFramesOf(all)) yield* through(createZstdDecompress(CHUNKS), frame);
}

async function* through(decompressor: Transform, source: AsyncIterable<Bytes>): AsyncGenerator<Bytes> {
  // An error of either stream ends the iteration below.
  const output = pipeline(Readable.from(source), decompressor, () => {});
  try {
    yield* output;
  } catch (error) {
    const code = error instanceof Error && "code" in error ? String(error.code) : "";
    if (code.startsWith("Z_")) throw new ImageFormatError(`gzip: ${(error as Error).message}`);
    if (code.startsWith("ZSTD_")) throw new ImageFormatError(`zstd: ${(error as Error).message}`);
    throw error;
  }
}

/** Each frame must be read to its end before the next one is taken. */
async function* zstdFramesOf(source: AsyncGenerator<Bytes>): AsyncGenerator<AsyncGenerator<Bytes>> {
  const frames = new ZstdFrames();
  let rest: Bytes = NO_BYTES;
  const hasMore = async (): Promise<boolean> => {
    while (rest.length === 0) {
      const step = await source.next();
      if (step.done === true) return false;
      rest = step.value;
    }
    return true;
  };
  async function* frame(): AsyncGenerator<Bytes> {
    do {
      if (!(await hasMore())) throw new ImageFormatError("zstd: unexpected end of file");
      const piece = rest.subarray(0, frames.checkFrame(rest));
      rest = rest.subarray(piece.length);
      yield piece;
    } while (!frames.isBetweenFrames);
  }
  try {
    while (await hasMore()) yield frame();
  } finally {
    await source.return(undefined);
  }
}

/** The first bytes, and a source that still has them. */
async function peek(source: ByteSource): Promise<{ readonly begin: Buffer; readonly all: AsyncGenerator<Bytes> }> {
  const chunks = source[Symbol.asyncIterator]();
  const ahead: Bytes[] = [];
  let bytes = 0;
  while (bytes < MAGIC_BYTES) {
    const step = await chunks.next();
    if (step.done === true) break;
    ahead.push(step.value);
    bytes += step.value.length;
  }
  async function* all(): AsyncGenerator<Bytes> {
    try {
      yield* ahead;
      for (let step = await chunks.next(); step.done !== true; step = await chunks.next()) yield step.value;
    } finally {
      await chunks.return?.();
    }
  }
  return { begin: Buffer.concat(ahead).subarray(0, MAGIC_BYTES), all: all() };
}
