import type { Steps, WorkMeter } from "../../lib/base/index.js";
import type { KeyBounds } from "./index/key-order.js";
import { PIECE_BYTES, READ_AHEAD_BYTES_MIN } from "./limits.js";
import { varintBytes } from "./record.js";
import type { Store } from "./store.js";

/** This is the protobuf tag of `RangeResponse.kvs`. */
export const KVS_TAG = 0x12;
export const fieldBytes = (recordBytes: number): number => 1 + varintBytes(recordBytes) + recordBytes;

/** A plan's three columns take this much for each key. */
const PLAN_BYTES_PER_KEY = 16;
/** Returns the memory that an open range holds, apart from the shared amounts for reading ahead and for compacted records. */
export const openRangeBytes = (keys: number): number => keys * PLAN_BYTES_PER_KEY + READ_AHEAD_BYTES_MIN;

/** The records [from, to) of a plan are sent in one buffer. */
export interface Piece {
  readonly from: number;
  readonly to: number;
  readonly bytes: number;
  /** The keys of this piece and of all later ones lie within these bounds. */
  readonly remainingKeys: KeyBounds;
}

/** Names the records of a range in the order of the response. It does not refer to the index, which a compaction changes. */
export interface RangePlan {
  readonly revision: number;
  readonly mains: Float64Array;
  readonly subs: Uint32Array;
  readonly sizes: Uint32Array;
  readonly pieces: readonly Piece[];
  readonly bytes: number;
}

interface Selection {
  readonly slots: readonly number[];
  readonly revision: number;
  /** These are the request's bounds if the slots are not in key order. */
  readonly unordered: KeyBounds | undefined;
}

export function* planRange(store: Store, { slots, revision, unordered }: Selection, meter: WorkMeter): Steps<RangePlan> {
  const { log, table } = store;
  const { length } = slots;
  const [mains, subs, sizes] = [new Float64Array(length), new Uint32Array(length), new Uint32Array(length)];
  const keyAt = (index: number): string => table.keys[slots[index] as number] as string;
  const pieces: Piece[] = [];
  let [from, bytes] = [0, 0];
  const endPiece = (to: number): void => {
    pieces.push({ from, to, bytes, remainingKeys: unordered ?? { from: keyAt(from), to: `${keyAt(length - 1)}\0` } });
    [from, bytes] = [to, 0];
  };
  for (let i = 0; i < length; i++) {
    const pos = store.posAt(slots[i] as number, revision);
    const size = log.encodedBytes(pos);
    mains[i] = log.main(pos);
    subs[i] = log.sub(pos);
    sizes[i] = size;
    if (bytes > 0 && bytes + fieldBytes(size) > PIECE_BYTES) endPiece(i);
    bytes += fieldBytes(size);
    if (meter.spend(1)) yield;
  }
  endPiece(length);
  return { revision, mains, subs, sizes, pieces, bytes: pieces.reduce((sum, piece) => sum + piece.bytes, 0) };
}
