import zlib from "node:zlib";

/** CRC-32C (Castagnoli), reflected polynomial; the checksum of every record we store and of etcd's HashKV. */
const POLYNOMIAL = 0x82f63b78;
const SLICES = 8;
const SLICE = 256;
/** From this length on, native code repays the cost of its call. */
const NATIVE_BYTES_MIN = 160;
/** @types/node does not declare this function yet, and Bun and Deno lack it. */
const { crc32c: nativeCrc32c } = zlib as { readonly crc32c?: (data: Uint8Array, crc: number) => number };

/** There is one table for each byte of a step, and they are stored one after the other. */
function buildTable(): Int32Array {
  const table = new Int32Array(SLICES * SLICE);
  for (let n = 0; n < SLICE; n++) {
    let c = n;
    for (let bit = 0; bit < 8; bit++) c = c & 1 ? (c >>> 1) ^ POLYNOMIAL : c >>> 1;
    table[n] = c;
  }
  for (let n = SLICE; n < table.length; n++) {
    const c = table[n - SLICE] as number;
    table[n] = (c >>> 8) ^ (table[c & 0xff] as number);
  }
  return table;
}

/**
 * The table is a constant inside this closure. A bundler turns a module's constants into variables, and then the lookup for each byte took
 * nearly twice as long (measured: 2.3 against 1.4 ns per byte).
 */
function overTable() {
  const table = buildTable();

  /** Extends `crc` (0 to start) by bytes [from, to) of `data`; returns an unsigned 32-bit number. */
  function crc32c(data: Uint8Array, crc = 0, from = 0, to = data.length): number {
    // A caller that checks damaged data may pass an end beyond it, which a view must not reach.
    if (to - from >= NATIVE_BYTES_MIN && from >= 0 && to <= data.length && nativeCrc32c !== undefined)
      return nativeCrc32c(new Uint8Array(data.buffer, data.byteOffset + from, to - from), crc >>> 0);
    let c = ~crc;
    let i = from;
    for (const end = to - 7; i < end; i += 8) {
      const a =
        c ^ ((data[i] as number) | ((data[i + 1] as number) << 8) | ((data[i + 2] as number) << 16) | ((data[i + 3] as number) << 24));
      c =
        (table[(a & 0xff) + 0x700] as number) ^
        (table[((a >>> 8) & 0xff) + 0x600] as number) ^
        (table[((a >>> 16) & 0xff) + 0x500] as number) ^
        (table[(a >>> 24) + 0x400] as number) ^
        (table[(data[i + 4] as number) + 0x300] as number) ^
        (table[(data[i + 5] as number) + 0x200] as number) ^
        (table[(data[i + 6] as number) + 0x100] as number) ^
        (table[data[i + 7] as number] as number);
    }
    for (; i < to; i++) c = (c >>> 8) ^ (table[(c ^ (data[i] as number)) & 0xff] as number);
    return ~c >>> 0;
  }

  /** Checksum of the bytes that a latin1 text represents. Keys are such texts, and too short to be worth converting first. */
  function crc32cOfLatin1(text: string, crc = 0): number {
    let c = ~crc;
    for (let i = 0; i < text.length; i++) c = (c >>> 8) ^ (table[(c ^ text.charCodeAt(i)) & 0xff] as number);
    return ~c >>> 0;
  }
  return { crc32c, crc32cOfLatin1 };
}

export const { crc32c, crc32cOfLatin1 } = overTable();
