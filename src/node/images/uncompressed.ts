import { pipeline, Readable, type Transform } from "node:stream";
import * as zlib from "node:zlib";
import { type Bytes, NO_BYTES } from "../../lib/base/index.ts";
import type { ByteSource } from "./blob-store.ts";
import { beginsZstdFrame, ImageFormatError, ZstdFrames } from "./format/index.ts";

const CHUNKS = { chunkSize: 128 * 1024 };
const GZIP = Buffer.from([0x1f, 0x8b]);
const MAGIC_BYTES = 4;
/** A frame with more content than this goes through a stream, so that it neither blocks the process nor fills its memory. */
const SMALL_FRAME_BYTES_MAX = 1024 * 1024;

interface ZstdFrame {
  /** The frame's bytes, if one chunk of the source holds all of them. */
  readonly whole: Bytes | undefined;
  readonly pieces: AsyncGenerator<Bytes>;
}

/** A source's bytes, uncompressed if it is compressed. Its first bytes tell, because media types are often wrong. */
export async function* uncompressed(source: ByteSource): AsyncGenerator<Bytes> {
  const { begin, all } = await peek(source);
  if (begin.subarray(0, GZIP.length).equals(GZIP)) yield* through(zlib.createGunzip(CHUNKS), all);
  else if (!beginsZstdFrame(begin)) yield* all;
  // Each frame's memory is checked before it is decompressed. Podman's zstd:chunked has a frame for each file.
  else
    for await (const { whole, pieces } of zstdFramesOf(all)) {
      const content = whole && smallContentOf(whole);
      if (content === undefined) yield* through(zlib.createZstdDecompress(CHUNKS), pieces);
      else if (content.length > 0) yield content;
    }
}

/** Setting up a stream takes longer than decompressing a small file. If this fails, the stream reads the frame or reports its error. */
function smallContentOf(frame: Bytes): Bytes | undefined {
  try {
    return zlib.zstdDecompressSync(frame, { maxOutputLength: SMALL_FRAME_BYTES_MAX });
  } catch {
    return undefined;
  }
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

/** A frame that is not whole must be read to its end before the next one is taken. */
async function* zstdFramesOf(source: AsyncGenerator<Bytes>): AsyncGenerator<ZstdFrame> {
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
  const takePiece = (): Bytes => {
    const piece = rest.subarray(0, frames.checkFrame(rest));
    rest = rest.subarray(piece.length);
    return piece;
  };
  async function* piecesFrom(first: Bytes): AsyncGenerator<Bytes> {
    yield first;
    while (!frames.isBetweenFrames) {
      if (!(await hasMore())) throw new ImageFormatError("zstd: unexpected end of file");
      yield takePiece();
    }
  }
  try {
    while (await hasMore()) {
      const first = takePiece();
      yield { whole: frames.isBetweenFrames ? first : undefined, pieces: piecesFrom(first) };
    }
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
