import { type Bytes, keptBytes } from "../../base/index.ts";
import { encodeHeaders, FIELD_OVERHEAD, type HeaderList, indexedField, insertingField, STATIC, staticIndex } from "./hpack.ts";

/** RFC 7541 4.2: size of every peer's table until it announces another one. */
export const DEFAULT_TABLE_BYTES = 4_096;
/** Largest index that fits one byte. */
const INDEX_MAX = 126;

/** A header block that is sent again and again. */
export interface RepeatedBlock {
  readonly fields: HeaderList;
  /** Encoded as literals, for peers whose table we do not use. */
  readonly plain: Bytes;
  /** Its index among all repeated blocks. */
  readonly slot: number;
}

let slots = 0;
/** Call it once per program for each block, not once per connection. */
export const repeatedBlock = (fields: HeaderList): RepeatedBlock => ({ fields, plain: encodeHeaders(fields), slot: slots++ });

/**
 * Our side of header compression. The fields of repeated blocks are inserted into the peer's table with the first block that contains them,
 * and take one byte each from then on. Blocks must be encoded in the order in which they are sent.
 */
export class HpackEncoder {
  /** Oldest first. */
  readonly #table: (readonly [string, string])[] = [];
  #tableBytes = 0;
  #off = false;
  /** Encoded blocks by slot, valid while the table does not change. */
  readonly #known: ({ readonly inserted: number; readonly bytes: Bytes } | undefined)[] = [];

  /** The peer wants a smaller table: use none from now on. */
  turnOff(): void {
    this.#off = true;
  }

  encode(block: RepeatedBlock): Bytes {
    if (this.#off) return block.plain;
    const known = this.#known[block.slot];
    if (known !== undefined && known.inserted === this.#table.length) return known.bytes;
    const before = this.#table.length;
    const bytes = Buffer.concat(block.fields.map((field) => this.#field(field)));
    // Do not cache a block that inserts fields: it would insert them again.
    if (before === this.#table.length) this.#known[block.slot] = { inserted: before, bytes: keptBytes(bytes, "connections") };
    return bytes;
  }

  #field(field: readonly [string, string]): Bytes {
    const fixed = staticIndex(field);
    if (fixed !== undefined) return indexedField(fixed);
    const at = this.#table.findIndex(([name, value]) => name === field[0] && value === field[1]);
    if (at >= 0) {
      const index = STATIC + this.#table.length - at;
      return index <= INDEX_MAX ? indexedField(index) : encodeHeaders([field]);
    }
    const size = field[0].length + field[1].length + FIELD_OVERHEAD;
    // Never evict a field, so that indices stay valid.
    if (this.#tableBytes + size > DEFAULT_TABLE_BYTES) return encodeHeaders([field]);
    this.#table.push(field);
    this.#tableBytes += size;
    return insertingField(field);
  }
}
