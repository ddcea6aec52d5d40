import { assertDefined, type Bytes, borrowBuffer, releaseBuffer } from "../../base/index.ts";
import { FRAME, FRAME_HEADER_BYTES } from "./constants.ts";

const FIRST_BYTES = 4 * 1024;
const HINT_BYTES_MAX = 256 * 1024;

/** A connection's next output: frames written one after the other, passed to the socket once per loop turn. */
export class OutBuffer {
  #buffer: Buffer | undefined;
  #length = 0;
  /** Position and stream of the last DATA frame's header, as long as nothing follows the frame; -1: there is none. */
  #openAt = -1;
  #openId = 0;
  /** Size of the next allocation: what the last turn needed. */
  #hint = FIRST_BYTES;

  get length(): number {
    return this.#length;
  }

  /** Ensures room for `bytes` more; returns the buffer to write into at `length`. */
  #room(bytes: number): Buffer {
    const need = this.#length + bytes;
    if (this.#buffer !== undefined && this.#buffer.length >= need) return this.#buffer;
    const grown = borrowBuffer(Math.max(this.#hint, need, (this.#buffer?.length ?? 0) * 2));
    if (this.#buffer !== undefined) {
      this.#buffer.copy(grown, 0, 0, this.#length);
      releaseBuffer(this.#buffer);
    }
    this.#buffer = grown;
    return grown;
  }

  /** Reserves room for `bytes` in total, so that the next writes do not grow the buffer in between. */
  reserve(bytes: number): void {
    this.#room(bytes);
  }

  /**
   * Writes data that does not end its stream. Consecutive data of one stream, such as events for several of its watchers, becomes one
   * frame.
   */
  data(length: number, streamId: number, frameBytesMax: number): void {
    const at = this.#openAt;
    if (at >= 0 && this.#openId === streamId) {
      const whole = this.#length - at - FRAME_HEADER_BYTES + length;
      if (whole <= frameBytesMax) {
        const b = this.#room(length);
        b[at] = whole >>> 16;
        b[at + 1] = whole >>> 8;
        b[at + 2] = whole;
        return;
      }
    }
    const begins = this.#length;
    this.frame(length, FRAME.data, 0, streamId);
    this.#openAt = begins;
    this.#openId = streamId;
  }

  frame(length: number, type: number, flags: number, streamId: number): void {
    this.#openAt = -1;
    const b = this.#room(FRAME_HEADER_BYTES + length);
    let at = this.#length;
    b[at++] = length >>> 16;
    b[at++] = length >>> 8;
    b[at++] = length;
    b[at++] = type;
    b[at++] = flags;
    b[at++] = streamId >>> 24;
    b[at++] = streamId >>> 16;
    b[at++] = streamId >>> 8;
    b[at++] = streamId;
    this.#length = at;
  }

  bytes(data: Bytes): void {
    const b = this.#room(data.length);
    if (data.length > 64) b.set(data, this.#length);
    else for (let i = 0, at = this.#length; i < data.length; i++) b[at++] = data[i] as number;
    this.#length += data.length;
  }

  uint8(value: number): void {
    this.#room(1)[this.#length++] = value;
  }
  uint16(value: number): void {
    this.uint8(value >>> 8);
    this.uint8(value);
  }
  uint32(value: number): void {
    const b = this.#room(4);
    let at = this.#length;
    b[at++] = value >>> 24;
    b[at++] = value >>> 16;
    b[at++] = value >>> 8;
    b[at++] = value;
    this.#length = at;
  }

  /** Returns everything so far; the caller owns the buffer. */
  take(): Bytes {
    const buffer = assertDefined(this.#buffer, "output to take");
    const out = buffer.subarray(0, this.#length);
    this.#hint = Math.max(FIRST_BYTES, Math.min(this.#length, HINT_BYTES_MAX));
    this.#buffer = undefined;
    this.#length = 0;
    this.#openAt = -1;
    return out;
  }
}
