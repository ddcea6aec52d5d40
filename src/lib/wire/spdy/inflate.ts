import { constants, inflateRawSync } from "node:zlib";
import { type Bytes, concatBytes } from "../../base/index.ts";
import { DICTIONARY, DICTIONARY_ID } from "./dictionary.ts";
import { WINDOW_BYTES } from "./limits.ts";

/** Decompresses header blocks. Every block ends with a flush, so the window is all that the next block needs of the earlier ones. */
export class Inflater {
  #window: Bytes = DICTIONARY;
  #begun = false;
  readonly #bytesMax: number;
  constructor(options: { readonly bytesMax: number }) {
    this.#bytesMax = options.bytesMax;
  }

  /** Throws if the block is invalid or its result too large, after which the stream is unusable. */
  push(block: Bytes): Bytes {
    const from = this.#begun ? 0 : zlibHeader(block);
    this.#begun = true;
    const options = { dictionary: this.#window, finishFlush: constants.Z_SYNC_FLUSH, maxOutputLength: this.#bytesMax };
    const output = inflateRawSync(block.subarray(from), options);
    this.#window = concatBytes([this.#window, output]).subarray(-WINDOW_BYTES);
    return output;
  }
}

/** Checks the zlib header and returns its length. */
function zlibHeader(block: Bytes): number {
  const [method = 0, flags = 0] = block;
  if ((method & 15) !== 8 || ((method << 8) | flags) % 31 !== 0) throw new Error("no zlib stream");
  if ((flags & 0x20) === 0) return 2;
  if (block.length < 6 || new DataView(block.buffer, block.byteOffset).getUint32(2) !== DICTIONARY_ID)
    throw new Error("another dictionary");
  return 6;
}
