import type { Bytes } from "../../base/index.ts";
import { HUFFMAN_LENGTHS } from "./hpack-tables.ts";

const EOS = 256;
const LEAF = 0x1_0000;
const SHORTEST_CODE_BITS = 5;
const SCRATCH = Buffer.alloc(4_096);

/** A binary tree in one array: two cells per node, each with the next node or LEAF + symbol. */
function buildTree(): Int32Array {
  const cells: number[] = [0, 0];
  const symbols = [...HUFFMAN_LENGTHS.keys()].sort((a, b) => (HUFFMAN_LENGTHS[a] as number) - (HUFFMAN_LENGTHS[b] as number) || a - b);
  let code = 0;
  let bits = 0;
  for (const symbol of symbols) {
    const length = HUFFMAN_LENGTHS[symbol] as number;
    code *= 2 ** (length - bits);
    bits = length;
    insert(cells, { symbol, code, length });
    code++;
  }
  return Int32Array.from(cells);
}
function insert(cells: number[], leaf: { readonly symbol: number; readonly code: number; readonly length: number }): void {
  let node = 0;
  for (let bit = leaf.length - 1; bit >= 0; bit--) {
    const cell = node + (Math.floor(leaf.code / 2 ** bit) % 2);
    if (bit === 0) cells[cell] = LEAF + leaf.symbol;
    else {
      if (cells[cell] === 0) {
        cells[cell] = cells.length;
        cells.push(0, 0);
      }
      node = cells[cell] as number;
    }
  }
}
const TREE = buildTree();

/** Decodes bytes [from, to) to latin1 text; undefined for an invalid code, EOS, or padding that is not a prefix of EOS. */
export function huffmanDecode(bytes: Bytes, from: number, to: number): string | undefined {
  // A string that grew by one character at a time would take 32 bytes for each.
  const bytesMax = Math.ceil(((to - from) * 8) / SHORTEST_CODE_BITS);
  const text = bytesMax <= SCRATCH.length ? SCRATCH : Buffer.allocUnsafe(bytesMax);
  let length = 0;
  let node = 0;
  let padding = 0;
  let ones = true;
  for (let i = from; i < to; i++) {
    const byte = bytes[i] as number;
    for (let bit = 7; bit >= 0; bit--) {
      const one = (byte >> bit) & 1;
      const next = TREE[node + one] as number;
      padding++;
      ones &&= one === 1;
      if (next < LEAF) {
        node = next;
        continue;
      }
      if (next - LEAF === EOS) return undefined;
      text[length++] = next - LEAF;
      node = 0;
      padding = 0;
      ones = true;
    }
  }
  return padding < 8 && ones ? text.toString("latin1", 0, length) : undefined;
}
