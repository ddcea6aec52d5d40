import { pipeline, Readable, type Transform } from "node:stream";
import * as zlib from "node:zlib";
import type { Bytes } from "../../lib/base/index.js";
import type { ByteSource } from "./blob-store.js";
import { ImageFormatError } from "./format/index.js";

const CHUNK_BYTES = 128 * 1024;
const GZIP = Buffer.from([0x1f, 0x8b]);
const ZSTD = Buffer.from([0x28, 0xb5, 0x2f, 0xfd]);

/** From 22.15 on. */
interface NewerZlib {
  readonly createZstdDecompress?: (options: { readonly chunkSize: number }) => Transform;
}

/** A source's bytes, uncompressed if it is compressed. Its first bytes tell, because media types are often wrong. */
export async function* uncompressed(source: ByteSource): AsyncGenerator<Bytes> {
  const { begin, all } = await peek(source);
  const decompressor = decompressorFor(begin);
  if (decompressor === undefined && begin.equals(ZSTD)) {
    const { unzstd } = await import("./unzstd.js");
    yield* unzstd(all);
    return;
  }
  if (decompressor === undefined) {
    yield* all;
    return;
  }
  // An error of either stream ends the iteration below.
  const output = pipeline(Readable.from(all), decompressor, () => {});
  try {
    yield* output;
  } catch (error) {
    const code = error instanceof Error && "code" in error ? String(error.code) : "";
    if (code.startsWith("Z_")) throw new ImageFormatError(`gzip: ${(error as Error).message}`);
    if (code.startsWith("ZSTD_")) throw new ImageFormatError(`zstd: ${(error as Error).message}`);
    throw error;
  }
}

function decompressorFor(begin: Buffer): Transform | undefined {
  if (begin.subarray(0, GZIP.length).equals(GZIP)) return zlib.createGunzip({ chunkSize: CHUNK_BYTES });
  return begin.equals(ZSTD) ? (zlib as NewerZlib).createZstdDecompress?.({ chunkSize: CHUNK_BYTES }) : undefined;
}

/** The first bytes, and a source that still has them. */
async function peek(source: ByteSource): Promise<{ readonly begin: Buffer; readonly all: AsyncGenerator<Bytes> }> {
  const chunks = source[Symbol.asyncIterator]();
  const ahead: Bytes[] = [];
  let bytes = 0;
  while (bytes < ZSTD.length) {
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
  return { begin: Buffer.concat(ahead).subarray(0, ZSTD.length), all: all() };
}
