import protobuf from "protobufjs/minimal.js";
import { type Bytes, NO_BYTES } from "../base/index.ts";

/** protobufjs's minimal reader and writer, plus the 64-bit fields for which they would need the Long package. */
export type Reader = protobuf.Reader;
export type Writer = protobuf.Writer;
export const Reader = protobuf.Reader;
export const Writer = protobuf.Writer;

export const EMPTY: Uint8Array = NO_BYTES;

const TWO_32 = 0x1_0000_0000;
/** The two halves of a varint. Module state avoids allocating a pair for every counter on the wire. */
let low = 0;
let high = 0;

function readHalves(r: Reader): void {
  const buf = r.buf;
  low = 0;
  high = 0;
  for (let shift = 0; shift < 70; shift += 7) {
    if (r.pos >= r.len) throw new RangeError("varint runs past its end");
    const byte = buf[r.pos++] as number;
    const bits = byte & 0x7f;
    if (shift < 28) low |= bits << shift;
    else if (shift === 28) {
      low |= bits << 28;
      high |= bits >>> 4;
    } else high |= bits << (shift - 32);
    if (byte < 0x80) {
      low >>>= 0;
      high >>>= 0;
      return;
    }
  }
  throw new RangeError("varint of more than 10 bytes");
}

/** Converts two halves to a bigint: shifting and joining would create three bigints. */
const HALVES = new DataView(new ArrayBuffer(8));

const HIGH_SAFE = 0x1f_ffff;

/** Reads uint64 as a number; Infinity beyond 2^53, never rounded. */
export function readCounter(r: Reader): number {
  const { buf, pos } = r;
  const first = buf[pos] as number;
  const second = buf[pos + 1] as number;
  // Fast path for nearly all values: indexes, lengths, kinds. A varint that ends after the reader's end is left to the general case.
  if (first < 0x80 && pos < r.len) {
    r.pos = pos + 1;
    return first;
  }
  if (second < 0x80 && pos + 1 < r.len) {
    r.pos = pos + 2;
    return (first & 0x7f) | (second << 7);
  }
  readHalves(r);
  return high > HIGH_SAFE ? Number.POSITIVE_INFINITY : high * TWO_32 + low;
}

/** Returns a view of the input. The reader's own `bytes` uses Buffer's slice, which costs twice as much. */
export function readBytes(r: Reader): Bytes {
  const length = r.uint32();
  const from = r.pos;
  if (from + length > r.len) throw new RangeError("bytes run past their end");
  r.pos = from + length;
  return length === 0 ? EMPTY : new Uint8Array(r.buf.buffer, r.buf.byteOffset + from, length);
}

/** Reads int64 as a number; beyond +-2^53 an infinity of that sign. */
export function readSigned(r: Reader): number {
  readHalves(r);
  if (high < 0x8000_0000) return high > HIGH_SAFE ? Number.POSITIVE_INFINITY : high * TWO_32 + low;
  const value = (high - TWO_32) * TWO_32 + low;
  return Number.isSafeInteger(value) ? value : Number.NEGATIVE_INFINITY;
}

export function readUint64(r: Reader): bigint {
  readHalves(r);
  if (high === 0) return BigInt(low);
  HALVES.setUint32(0, high);
  HALVES.setUint32(4, low);
  return HALVES.getBigUint64(0);
}

export function readInt64(r: Reader): bigint {
  return BigInt.asIntN(64, readUint64(r));
}

const INT64_MAX = 2n ** 63n - 1n;
/**
 * Writes a safe integer as uint64 or int64 (the same varint for both). An infinity, which the readers return beyond 2^53, round-trips as
 * the same infinity. protobufjs would write 0, so the member that proposed a request would apply a different number than the members that
 * decode it.
 */
export function writeCounter(w: Writer, value: number): Writer {
  if (value >= 0 && value < TWO_32) return w.uint32(value);
  if (value === Number.POSITIVE_INFINITY) return writeId(w, INT64_MAX);
  if (value === Number.NEGATIVE_INFINITY) return writeId(w, -INT64_MAX - 1n);
  return w.uint64(value);
}

export function writeId(w: Writer, value: bigint): Writer {
  const bits = BigInt.asUintN(64, value);
  if (bits < 0x8000_0000n) return w.uint32(Number(bits));
  return w.uint64(longOf(bits));
}

export const writeFixed64 = (w: Writer, value: bigint): Writer => w.fixed64(longOf(BigInt.asUintN(64, value)));
export function readFixed64(r: Reader): bigint {
  const { buf, pos } = r;
  if (pos + 8 > r.len) throw new RangeError("a number runs past the end");
  r.pos = pos + 8;
  return new DataView(buf.buffer, buf.byteOffset + pos, 8).getBigUint64(0, true);
}

/** protobufjs accepts any object with two 32-bit halves as a Long. */
function longOf(bits: bigint): never {
  return { low: Number(bits & 0xffff_ffffn) | 0, high: Number(bits >> 32n) | 0, unsigned: true } as unknown as never;
}
