import type { Bytes } from "../../lib/base/index.ts";
import { VALUES_MAX } from "./limits.ts";

/** Bytes behind the first one, by the first one: of a number, or of the length of what follows. 0xc0 is the first. */
const NUMBER_BYTES: Readonly<Record<number, number>> = {
  ...{ 192: 0, 194: 0, 195: 0, 202: 4, 203: 8, 204: 1, 205: 2, 206: 4, 207: 8, 208: 1, 209: 2, 210: 4, 211: 8 },
};
/** Texts and bytes, then lists, then maps: how many bytes their length has. */
const DATA_LENGTH: Readonly<Record<number, number>> = { 196: 1, 197: 2, 198: 4, 217: 1, 218: 2, 219: 4 };
const LIST_LENGTH: Readonly<Record<number, number>> = { 220: 2, 221: 4 };
const MAP_LENGTH: Readonly<Record<number, number>> = { 222: 2, 223: 4 };

/**
 * Whether the bytes are whole values of plain MessagePack, few enough to be decoded: one byte can be an object, and a list may say that it has
 * thousands of millions of values. Extensions are none of ours.
 */
export function isBounded(bytes: Bytes): boolean {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  let at = 0;
  let values = 0;
  /** Values that lists and maps said they have, and that did not come yet. */
  let due = 0;
  const number = (size: number): number => {
    const value = size === 1 ? view.getUint8(at) : size === 2 ? view.getUint16(at) : view.getUint32(at);
    at += size;
    return value;
  };
  try {
    while (at < bytes.length) {
      const first = view.getUint8(at++);
      if (due > 0) due--;
      const parts = partsOf(first, number);
      if (parts === undefined) return false;
      at += parts.skip;
      due += parts.values;
      if (++values + due > VALUES_MAX) return false;
    }
  } catch (error) {
    // A number ends behind the last byte.
    if (error instanceof RangeError) return false;
    throw error;
  }
  return at === bytes.length && due === 0;
}

interface Parts {
  readonly skip: number;
  readonly values: number;
}
function partsOf(first: number, number: (size: number) => number): Parts | undefined {
  if (first < 0x80 || first >= 0xe0) return { skip: 0, values: 0 };
  if (first < 0x90) return { skip: 0, values: 2 * (first & 0x0f) };
  if (first < 0xa0) return { skip: 0, values: first & 0x0f };
  if (first < 0xc0) return { skip: first & 0x1f, values: 0 };
  const [plain, data, list, map] = [NUMBER_BYTES[first], DATA_LENGTH[first], LIST_LENGTH[first], MAP_LENGTH[first]];
  if (plain !== undefined) return { skip: plain, values: 0 };
  if (data !== undefined) return { skip: number(data), values: 0 };
  if (list !== undefined) return { skip: 0, values: number(list) };
  return map === undefined ? undefined : { skip: 0, values: 2 * number(map) };
}
