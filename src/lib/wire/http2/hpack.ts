import { asBuffer, type Bytes, NO_BYTES } from "../../base/index.ts";
import { STATIC_TABLE } from "./hpack-tables.ts";
import { huffmanDecode } from "./huffman.ts";
import { HEADER_LIST_BYTES_MAX, HEADER_TABLE_BYTES } from "./limits.ts";

/** Names in lower case, values latin1, in the order of the wire. */
export type HeaderList = readonly (readonly [string, string])[];

/** RFC 7541 4.1. */
export const FIELD_OVERHEAD = 32;
/** The heap that a decoded field takes beside its text: an array, two strings and an entry in a map. */
const FIELD_HEAP_BYTES = 96;
export function heapBytesOf(list: HeaderList): number {
  let bytes = 0;
  for (const field of list) bytes += field[0].length + field[1].length + FIELD_HEAP_BYTES;
  return bytes;
}
/** Indices up to this one belong to the static table. */
export const STATIC = STATIC_TABLE.length;

/** Decodes the peer's header compression. Both ends must have the same table, so the first error ends the connection. */
export class HpackDecoder {
  readonly #limit: number;
  readonly #listMax: number;
  #table: (readonly [string, string])[] = [];
  #tableBytes = 0;
  #tableMax: number;
  #bytes: Bytes = NO_BYTES;
  #at = 0;
  /** Changes whenever the table does: the same block may then decode differently. */
  version = 0;

  constructor(options: { readonly tableBytes?: number; readonly listBytesMax?: number } = {}) {
    this.#limit = options.tableBytes ?? HEADER_TABLE_BYTES;
    this.#listMax = options.listBytesMax ?? HEADER_LIST_BYTES_MAX;
    this.#tableMax = this.#limit;
  }

  /** "compression": the connection must end. "tooLarge": the block was decoded, so the table is correct, but exceeds the limit. */
  decode(block: Bytes): HeaderList | "compression" | "tooLarge" {
    this.#bytes = block;
    this.#at = 0;
    const list: (readonly [string, string])[] = [];
    let size = 0;
    let updates = true;
    while (this.#at < block.length) {
      const byte = block[this.#at] as number;
      if ((byte & 0xe0) === 0x20) {
        if (!updates || !this.#resize()) return "compression";
        continue;
      }
      updates = false;
      const field = this.#field(byte);
      if (field === undefined) return "compression";
      size += field[0].length + field[1].length + FIELD_OVERHEAD;
      if (size <= this.#listMax) list.push(field);
    }
    // Drop the reference, because the block is a view that keeps the socket's chunk alive.
    this.#bytes = NO_BYTES;
    return size <= this.#listMax ? list : "tooLarge";
  }

  #field(byte: number): readonly [string, string] | undefined {
    if (byte & 0x80) {
      const index = this.#integer(7);
      return index === undefined ? undefined : this.#entry(index);
    }
    const indexed = (byte & 0x40) !== 0;
    const nameIndex = this.#integer(indexed ? 6 : 4);
    if (nameIndex === undefined) return undefined;
    const name = nameIndex === 0 ? this.#string() : this.#entry(nameIndex)?.[0];
    const value = name === undefined ? undefined : this.#string();
    if (name === undefined || value === undefined) return undefined;
    const field = [name, value] as const;
    if (indexed) this.#add(field);
    return field;
  }

  #entry(index: number): readonly [string, string] | undefined {
    return index <= STATIC ? STATIC_TABLE[index - 1] : this.#table[this.#table.length - (index - STATIC)];
  }

  #add(field: readonly [string, string]): void {
    this.version++;
    const size = field[0].length + field[1].length + FIELD_OVERHEAD;
    this.#evictTo(this.#tableMax - size);
    if (size > this.#tableMax) return;
    // Newest last: an index counts from the end, and eviction removes from the front.
    this.#table.push(field);
    this.#tableBytes += size;
  }

  #evictTo(bytes: number): void {
    let dropped = 0;
    while (this.#tableBytes > Math.max(0, bytes) && dropped < this.#table.length) {
      const [name, value] = this.#table[dropped] as readonly [string, string];
      this.#tableBytes -= name.length + value.length + FIELD_OVERHEAD;
      dropped++;
    }
    if (dropped > 0) this.#table = this.#table.slice(dropped);
  }

  #resize(): boolean {
    const size = this.#integer(5);
    if (size === undefined || size > this.#limit) return false;
    this.version++;
    this.#tableMax = size;
    this.#evictTo(size);
    return true;
  }

  /** RFC 7541 5.1; undefined when the integer is incomplete or larger than any length that we accept. */
  #integer(prefix: number): number | undefined {
    const mask = (1 << prefix) - 1;
    let value = (this.#bytes[this.#at++] as number) & mask;
    if (value < mask) return value;
    for (let shift = 0; shift <= 21; shift += 7) {
      const byte = this.#bytes[this.#at++];
      if (byte === undefined) return undefined;
      value += (byte & 0x7f) << shift;
      if (byte < 0x80) return value;
    }
    return undefined;
  }

  #string(): string | undefined {
    const first = this.#bytes[this.#at];
    if (first === undefined) return undefined;
    const length = this.#integer(7);
    if (length === undefined || this.#at + length > this.#bytes.length) return undefined;
    const from = this.#at;
    this.#at += length;
    if (first & 0x80) return huffmanDecode(this.#bytes, from, this.#at);
    return asBuffer(this.#bytes).toString("latin1", from, this.#at);
  }
}

/** Indices by name and value, of the fields that have a value. */
const EXACT = new Map<string, Map<string, number>>();
for (const [i, [name, value]] of STATIC_TABLE.entries())
  if (value !== "") EXACT.set(name, (EXACT.get(name) ?? new Map()).set(value, i + 1));
/** The first index of each name. */
const NAMED = new Map([...STATIC_TABLE.entries()].reverse().map(([i, [name]]) => [name, i + 1]));
/** Longest encoding of an integer, for all lengths that a Buffer can have. */
const INTEGER_BYTES_MAX = 6;

/** Encodes a header block as literals that do not change the table, so the same bytes are valid on every connection. Text is latin1. */
export function encodeHeaders(list: HeaderList): Bytes {
  let most = 0;
  for (const [name, value] of list) most += name.length + value.length + 2 * INTEGER_BYTES_MAX;
  const out = Buffer.allocUnsafe(most);
  let at = 0;
  for (const [name, value] of list) {
    const exact = staticIndex([name, value]);
    if (exact !== undefined) {
      out[at++] = 0x80 | exact;
      continue;
    }
    const named = NAMED.get(name) ?? 0;
    at = writeInteger(out, at, 4, named);
    if (named === 0) at = writeString(out, at, name);
    at = writeString(out, at, value);
  }
  return out.subarray(0, at);
}

/** The static table's index of a field with this name and value. */
export const staticIndex = ([name, value]: readonly [string, string]): number | undefined => EXACT.get(name)?.get(value);

/** RFC 7541 6.1, for an index that fits its first byte. */
export const indexedField = (index: number): Bytes => Uint8Array.of(0x80 | index);

/** RFC 7541 6.2.1: a literal that is inserted into the peer's table. */
export function insertingField([name, value]: readonly [string, string]): Bytes {
  const out = Buffer.allocUnsafe(name.length + value.length + 3 * INTEGER_BYTES_MAX);
  const named = NAMED.get(name) ?? 0;
  let at = writeInteger(out, 0, 6, named);
  out[0] = (out[0] as number) | 0x40;
  if (named === 0) at = writeString(out, at, name);
  return out.subarray(0, writeString(out, at, value));
}

function writeInteger(out: Buffer, from: number, prefix: number, value: number): number {
  let at = from;
  const mask = (1 << prefix) - 1;
  if (value < mask) {
    out[at++] = value;
    return at;
  }
  out[at++] = mask;
  let rest = value - mask;
  for (; rest >= 128; rest >>>= 7) out[at++] = (rest & 0x7f) | 0x80;
  out[at++] = rest;
  return at;
}

function writeString(out: Buffer, from: number, text: string): number {
  const at = writeInteger(out, from, 7, text.length);
  return at + out.write(text, at, "latin1");
}
