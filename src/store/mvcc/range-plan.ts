import type { Steps, WorkMeter } from "../../lib/base/index.ts";
import type { KeyBounds } from "./index/key-order.ts";
import { PIECE_BYTES, READ_AHEAD_BYTES_MIN } from "./limits.ts";
import { recordReadCost, revisionsOf } from "./range-items.ts";
import { type ReadView, visiblePosition } from "./read-view.ts";
import { keyOnlyBytes, varintBytes } from "./record.ts";
import type { Store } from "./store.ts";

/** These are the protobuf tags of the fields that hold key-values: `kvs`, `prev_kv` and `prev_kvs`. */
export const FIELD_TAG = { range: 0x12, put: 0x12, deleteRange: 0x1a } as const;
export const fieldBytes = (recordBytes: number): number => 1 + varintBytes(recordBytes) + recordBytes;

/** A plan's columns take this much for each key. */
const PLAN_BYTES_PER_KEY = { withValues: 20, keysOnly: 44 } as const;
export const planBytes = (keys: number, keysOnly = false): number => keys * PLAN_BYTES_PER_KEY[keysOnly ? "keysOnly" : "withValues"];
/** An open range holds this besides its plan. What it reads further ahead, or keeps from compactions, comes from shared amounts. */
export const bufferBytes = (plan: RangePlan): number => Math.min(plan.bytes, READ_AHEAD_BYTES_MIN);

/** The records [from, to) of a plan are sent in one buffer. */
export interface Piece {
  readonly from: number;
  readonly to: number;
  readonly bytes: number;
  /** The keys of this piece and of all later ones lie within these bounds. */
  readonly remainingKeys: KeyBounds;
}

/** A response without values is encoded from these columns and from `mains`, and reads nothing from the backend. */
export interface KeyColumns {
  readonly names: string[];
  readonly createRevisions: Float64Array;
  readonly versions: Float64Array;
}

/** Names the records of a range in the order of the response. It does not refer to the index, which a compaction changes. */
export interface RangePlan {
  readonly view: ReadView;
  readonly tag: number;
  readonly mains: Float64Array;
  readonly subs: Uint32Array;
  readonly sizes: Uint32Array;
  /** The records had these positions in the log. They serve only to sort the reads, because neighbours there are neighbours in the backend. */
  readonly writeOrder: Uint32Array;
  readonly keys: KeyColumns | undefined;
  readonly pieces: readonly Piece[];
  readonly bytes: number;
}

export interface Selection {
  /** There must be at least one. */
  readonly slots: readonly number[];
  readonly view: ReadView;
  readonly tag: number;
  readonly keysOnly?: boolean;
  /** These are the request's bounds if the slots are not in key order. */
  readonly unordered?: KeyBounds | undefined;
  readonly firstPieceKeysMax?: number | undefined;
}

export function* planRange(store: Store, selection: Selection, meter: WorkMeter): Steps<RangePlan> {
  const planner = new Planner(store, selection);
  while (!planner.advance(meter)) yield;
  return planner.finish();
}

/** The loop over the keys is outside the generator, where V8 optimizes it better. */
class Planner {
  readonly #store: Store;
  readonly #selection: Selection;
  readonly #mains: Float64Array;
  readonly #subs: Uint32Array;
  readonly #sizes: Uint32Array;
  readonly #writeOrder: Uint32Array;
  readonly #keys: KeyColumns | undefined;
  readonly #pieces: Piece[] = [];
  #next = 0;
  #pieceFrom = 0;
  #pieceBytes = 0;

  constructor(store: Store, selection: Selection) {
    const { length } = selection.slots;
    this.#store = store;
    this.#selection = selection;
    this.#mains = new Float64Array(length);
    this.#subs = new Uint32Array(length);
    this.#sizes = new Uint32Array(length);
    this.#writeOrder = new Uint32Array(length);
    this.#keys = selection.keysOnly
      ? { names: new Array<string>(length), createRevisions: new Float64Array(length), versions: new Float64Array(length) }
      : undefined;
  }

  /** Adds keys to the plan until this step's work budget is used up. Returns true once all keys have been added. */
  advance(meter: WorkMeter): boolean {
    const { log, table } = this.#store;
    const { slots, view, firstPieceKeysMax } = this.#selection;
    while (this.#next < slots.length) {
      const index = this.#next++;
      const slot = slots[index] as number;
      const pos = visiblePosition(this.#store, slot, view);
      const size = this.#keys === undefined ? log.encodedBytes(pos) : this.#addKey(this.#keys, index, pos);
      this.#mains[index] = log.main(pos);
      this.#subs[index] = log.sub(pos);
      this.#sizes[index] = size;
      this.#writeOrder[index] = pos;
      const bytes = fieldBytes(size);
      const isFull = this.#pieceBytes + bytes > PIECE_BYTES || (index === firstPieceKeysMax && this.#pieceFrom === 0);
      if (isFull && this.#pieceBytes > 0) this.#endPiece(index);
      this.#pieceBytes += bytes;
      const hasReadRecord = this.#keys !== undefined && table.head[slot] !== pos;
      if (meter.spend(hasReadRecord ? recordReadCost(this.#store, pos) : 1)) return false;
    }
    return true;
  }

  /** Returns the encoded size. */
  #addKey({ names, createRevisions, versions }: KeyColumns, index: number, pos: number): number {
    const revisions = revisionsOf(this.#store, pos);
    const name = this.#keyAt(index);
    names[index] = name;
    createRevisions[index] = revisions.createRevision;
    versions[index] = revisions.version;
    return keyOnlyBytes(name, revisions);
  }

  #keyAt(index: number): string {
    return this.#store.table.keys[this.#selection.slots[index] as number] as string;
  }

  #endPiece(to: number): void {
    const { unordered, slots } = this.#selection;
    const from = this.#pieceFrom;
    const remainingKeys = unordered ?? { from: this.#keyAt(from), to: `${this.#keyAt(slots.length - 1)}\0` };
    this.#pieces.push({ from, to, bytes: this.#pieceBytes, remainingKeys });
    this.#pieceFrom = to;
    this.#pieceBytes = 0;
  }

  finish(): RangePlan {
    const { slots, view, tag } = this.#selection;
    this.#endPiece(slots.length);
    const pieces = this.#pieces;
    const bytes = pieces.reduce((sum, piece) => sum + piece.bytes, 0);
    return {
      view,
      tag,
      mains: this.#mains,
      subs: this.#subs,
      sizes: this.#sizes,
      writeOrder: this.#writeOrder,
      keys: this.#keys,
      pieces,
      bytes,
    };
  }
}
