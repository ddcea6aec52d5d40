import type { Bytes } from "../../../lib/base/index.ts";
import { ImageFormatError } from "./error.ts";

/** What a frame may make its reader remember. Source: the limit of zstd(1) and of Node.js. */
const WINDOW_BYTES_MAX = 128 * 1024 * 1024;
/** Windows of all frames together. Each frame gets a window of its own, which takes a millisecond, and an empty frame has nine bytes. */
const WINDOWS_BYTES_MAX = 1024 ** 4;
/** Limit of a block, compressed or not. */
const BLOCK_BYTES_MAX = 128 * 1024;
const FRAME = 0xfd2fb528;
const SKIPPABLE = 0x184d2a50;
const CHECKSUM_BYTES = 4;

/** Returns whether the first four bytes start a frame, which may be a skippable one. */
export function beginsZstdFrame(bytes: Buffer): boolean {
  const magic = bytes.length < 4 ? 0 : bytes.readUInt32LE();
  return magic === FRAME || isSkippable(magic);
}
const isSkippable = (magic: number): boolean => (magic & 0xfffffff0) >>> 0 === SKIPPABLE;

type State = "frame" | "descriptor" | "window" | "skippable" | "block";

/** Reads where frames of zstd begin and end (RFC 8878), so that none is uncompressed that wants too much memory. */
export class ZstdFrames {
  #state: State = "frame";
  /** Bytes that are missing of the next field. */
  #rest = 4;
  #value = 0;
  #shift = 0;
  #skipped = 0;
  #hasChecksum = false;
  #descriptor = 0;
  #windowsBytes = 0;

  get isBetweenFrames(): boolean {
    return this.#state === "frame" && this.#shift === 0 && this.#skipped === 0;
  }

  /** Stops at the end of a frame, and returns the number of bytes that it has read. */
  checkFrame(bytes: Bytes): number {
    let at = 0;
    while (at < bytes.length && (at === 0 || !this.isBetweenFrames)) {
      if (this.#skipped > 0) {
        const count = Math.min(this.#skipped, bytes.length - at);
        this.#skipped -= count;
        at += count;
        continue;
      }
      this.#value += (bytes[at++] as number) * 2 ** this.#shift;
      this.#shift += 8;
      if (--this.#rest === 0) this.#read(this.#value);
    }
    return at;
  }
  #next(state: State, fieldBytes: number, skipped = 0): void {
    this.#state = state;
    this.#rest = fieldBytes;
    this.#skipped = skipped;
    this.#value = 0;
    this.#shift = 0;
  }
  #read(value: number): void {
    switch (this.#state) {
      case "frame":
        if (value === FRAME) return this.#next("descriptor", 1);
        if (isSkippable(value)) return this.#next("skippable", 4);
        throw new ImageFormatError("zstd: a frame begins with other bytes");
      case "skippable":
        return this.#next("frame", 4, value);
      case "descriptor":
        return this.#readDescriptor(value);
      case "window":
        return this.#readWindow(value);
      case "block":
        return this.#readBlock(value);
    }
  }
  #readDescriptor(value: number): void {
    this.#descriptor = value;
    this.#hasChecksum = (value & 4) !== 0;
    const isWhole = (value & 0x20) !== 0;
    if (!isWhole) return this.#next("window", 1);
    // The window is the content, whose size follows the dictionary's number.
    const sizeBytes = [1, 2, 4, 8][value >> 6] as number;
    if ((value & 3) !== 0) throw new ImageFormatError("zstd: dictionaries are not supported");
    return this.#next("window", sizeBytes);
  }
  #readWindow(value: number): void {
    const isWhole = (this.#descriptor & 0x20) !== 0;
    const base = 2 ** (10 + (value >> 3));
    const windowBytes = isWhole ? value : base + (base / 8) * (value & 7);
    if (windowBytes > WINDOW_BYTES_MAX)
      throw new ImageFormatError(`zstd: a layer needs ${windowBytes} bytes of memory, more than ${WINDOW_BYTES_MAX}`);
    this.#windowsBytes += windowBytes;
    if (this.#windowsBytes > WINDOWS_BYTES_MAX) throw new ImageFormatError("zstd: too many frames that need much memory");
    const dictionaryBytes = [0, 1, 2, 4][this.#descriptor & 3] as number;
    const sizeBytes = [0, 2, 4, 8][this.#descriptor >> 6] as number;
    this.#next("block", 3, isWhole ? 0 : dictionaryBytes + sizeBytes);
  }
  #readBlock(value: number): void {
    const isLast = (value & 1) !== 0;
    if (value >> 3 > BLOCK_BYTES_MAX) throw new ImageFormatError("zstd: a block is too large");
    // A repeated byte is stored once.
    const bytes = ((value >> 1) & 3) === 1 ? 1 : value >> 3;
    if (isLast) return this.#next("frame", 4, bytes + (this.#hasChecksum ? CHECKSUM_BYTES : 0));
    this.#next("block", 3, bytes);
  }
}
