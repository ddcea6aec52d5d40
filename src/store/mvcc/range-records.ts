import { type Bytes, borrowExactly, check, releaseBuffer, type Steps, WorkMeter } from "../../lib/base/index.ts";
import { EtcdError } from "../etcd/api/index.ts";
import { isWithin, type KeyBounds } from "./index/key-order.ts";
import {
  BYTES_PER_WORK,
  CACHE_ENTRY_BYTES,
  READ_AHEAD_BYTES_MAX,
  READ_AHEAD_BYTES_MIN,
  READ_STEP_WORK,
  RECORD_WORK,
  RESCUED_BYTES_MAX,
} from "./limits.ts";
import { fieldBytes, type KeyColumns, type Piece, type RangePlan } from "./range-plan.ts";
import { isCompacted, isVisible } from "./read-view.ts";
import { writeBytes, writeKeyOnly, writeVarint } from "./record.ts";
import { RecordReader } from "./record-reader.ts";
import { indexesByInteger } from "./sort.ts";
import { recordKey } from "./space-keys.ts";
import type { Store } from "./store.ts";
import type { RangeRecords } from "./types.ts";

/**
 * Encodes a large range, or the previous values of a write, while its client reads it. A record never changes, and has the same backend key on every member, so the
 * response shows one revision for as long as the planned records can be read.
 */
export class OpenRange implements RangeRecords {
  readonly #plan: RangePlan;
  /** A closed range holds its failure instead, so that a stalled client cannot keep a replaced index in memory. */
  #source: Store | EtcdError;
  /** These pieces are encoded, but not taken yet. */
  #ready: Bytes[] = [];
  #nextPiece = 0;
  /** A compaction has deleted these records from the backend. */
  readonly #rescued = new Map<string, Bytes>();
  rescuedBytes = 0;
  aheadBytes = 0;

  constructor(store: Store, plan: RangePlan) {
    this.#source = store;
    this.#plan = plan;
    store.openRanges.add(this);
  }

  get #store(): Store {
    if (this.#source instanceof EtcdError) throw this.#source;
    return this.#source;
  }
  get bytes(): number {
    return this.#plan.bytes;
  }
  get hasUnreadRecords(): boolean {
    return this.#nextPiece < this.#plan.pieces.length;
  }

  take(): Bytes | undefined {
    const piece = this.#ready.shift();
    this.aheadBytes -= piece?.length ?? 0;
    return piece;
  }

  *readAhead(): Steps<void> {
    const { keys } = this.#plan;
    if (keys !== undefined) return this.#encodeKeys(keys);
    const pieces = this.#choosePieces();
    this.aheadBytes = pieces.reduce((sum, { bytes }) => sum + bytes, 0);
    this.#ready = yield* this.#encode(pieces);
    this.#nextPiece += pieces.length;
    for (const piece of pieces) {
      if (this.#rescued.size === 0) return;
      this.#forgetRescued(piece);
      yield;
    }
  }

  /** Keys alone need no backend, so reading further ahead than one piece would gain nothing. */
  #encodeKeys({ names, createRevisions, versions }: KeyColumns): void {
    if (this.#source instanceof EtcdError) throw this.#source;
    const { pieces, mains, sizes, tag } = this.#plan;
    const { from, to, bytes } = pieces[this.#nextPiece++] as Piece;
    const out = borrowExactly(bytes);
    const revisions = { createRevision: 0, modRevision: 0, version: 0 };
    let offset = 0;
    for (let i = from; i < to; i++) {
      revisions.createRevision = createRevisions[i] as number;
      revisions.modRevision = mains[i] as number;
      revisions.version = versions[i] as number;
      out[offset] = tag;
      offset = writeKeyOnly(out, writeVarint(out, offset + 1, sizes[i] as number), names[i] as string, revisions);
    }
    check(offset === bytes, "keys have their planned size");
    this.#ready = [out];
    this.aheadBytes = bytes;
  }

  #forgetRescued({ from, to }: Piece): void {
    const { mains, subs, sizes } = this.#plan;
    for (let i = from; i < to; i++)
      if (this.#rescued.delete(recordKey(mains[i] as number, subs[i] as number)))
        this.rescuedBytes -= (sizes[i] as number) + CACHE_ENTRY_BYTES;
  }

  /**
   * The backend stores records in packs, in the order of their writes. The more pieces are encoded together, the less often a pack is
   * read again, so a range takes half of the memory that is free for this. It first sends one piece, which shows that its client reads.
   */
  #choosePieces(): readonly Piece[] {
    let freeBytes = READ_AHEAD_BYTES_MAX;
    for (const other of this.#store.openRanges) if (other !== this) freeBytes -= other.aheadBytes;
    let leftBytes = this.#nextPiece === 0 ? 0 : Math.max(READ_AHEAD_BYTES_MIN, freeBytes / 2);
    const { pieces } = this.#plan;
    let end = this.#nextPiece;
    do leftBytes -= (pieces[end++] as Piece).bytes;
    while (leftBytes >= (pieces[end]?.bytes ?? Number.POSITIVE_INFINITY));
    return pieces.slice(this.#nextPiece, end);
  }

  *#encode(pieces: readonly Piece[]): Steps<Bytes[]> {
    const { sizes, writeOrder, tag } = this.#plan;
    const meter = new WorkMeter(READ_STEP_WORK / 2);
    const first = (pieces[0] as Piece).from;
    const count = (pieces.at(-1) as Piece).to - first;
    const [pieceOf, offsetOf] = [new Uint16Array(count), new Uint32Array(count)];
    for (const [index, { from, to }] of pieces.entries()) {
      for (let record = from, offset = 0; record < to; offset += fieldBytes(sizes[record++] as number)) {
        pieceOf[record - first] = index;
        offsetOf[record - first] = offset;
      }
      if (meter.spend(to - from)) yield;
    }
    const order = yield* indexesByInteger(writeOrder.subarray(first, first + count), meter);
    const buffers = pieces.map(({ bytes }) => borrowExactly(bytes));
    const store = this.#store;
    const reader = new RecordReader(store.options.space);
    // The loop is outside the generator, where V8 optimizes it better.
    const copyFrom = (start: number): number => {
      if (this.#store !== store) throw new EtcdError("unhealthy");
      for (let i = start; i < count; i++) {
        const at = order[i] as number;
        const record = this.#read(reader, first + at);
        writeBytes(buffers[pieceOf[at] as number] as Bytes, offsetOf[at] as number, tag, record);
        if (meter.spend(RECORD_WORK + record.length / BYTES_PER_WORK)) return i + 1;
      }
      return count;
    };
    for (let next = copyFrom(0); next < count; next = copyFrom(next)) yield;
    return buffers;
  }

  #read(reader: RecordReader, index: number): Bytes {
    const { mains, subs, sizes } = this.#plan;
    const main = mains[index] as number;
    const sub = subs[index] as number;
    const record = (this.#rescued.size > 0 ? this.#rescued.get(recordKey(main, sub)) : undefined) ?? reader.read(main, sub);
    check(record.length === sizes[index], "a record has the size that the index holds");
    return record;
  }

  /** Copies a record that the sweep is about to delete, if the rest of the response may contain it. */
  rescue(pos: number): void {
    const { log, table } = this.#store;
    const { view, pieces, keys } = this.#plan;
    const unread: KeyBounds | undefined = pieces[this.#nextPiece]?.remainingKeys;
    const key = table.keys[log.slot(pos)] as string;
    if (unread === undefined || !isVisible(this.#store, pos, view)) return;
    if (keys !== undefined) {
      // The plan has all that it needs, but it may now be the last owner of the key's string.
      if (isWithin((pieces[0] as Piece).remainingKeys, key)) this.rescuedBytes += key.length;
      return;
    }
    if (!isWithin(unread, key)) return;
    try {
      this.#rescued.set(recordKey(log.main(pos), log.sub(pos)), this.#store.recordAt(pos));
      this.rescuedBytes += log.encodedBytes(pos) + CACHE_ENTRY_BYTES;
    } catch (cause) {
      // The backend has reported its own failure. It must not stop the sweep, which otherwise reads nothing.
      this.close(new EtcdError("unhealthy", { cause }));
    }
  }

  /** Continues in the state that a snapshot has brought, if that still has the revision or nothing is left to read. */
  moveTo(store: Store): void {
    const { view } = this.#plan;
    const hasRevision = !isCompacted(store, view) && view.revision <= store.current;
    if (!hasRevision && this.hasUnreadRecords) return this.close(new RangeOvertaken());
    this.#store.openRanges.delete(this);
    this.#source = store;
    store.openRanges.add(this);
  }

  close(failure = new EtcdError("requestCanceled")): void {
    if (this.#source instanceof EtcdError) return;
    this.#source.openRanges.delete(this);
    this.#source = failure;
    this.#rescued.clear();
    // A reader must not take the dropped pieces for the end of the range.
    this.#nextPiece -= this.#ready.length;
    for (const piece of this.#ready.splice(0)) releaseBuffer(piece);
  }
}

/** Clients may repeat a read after this error. In etcd, a read of the newest revision never fails as compacted. */
export class RangeOvertaken extends EtcdError {
  constructor() {
    super("timeout", { more: "the range was compacted before its client had read it" });
  }
}

/** Lets the open ranges keep a record that the sweep deletes. Beyond the limit, the range that has kept the most fails. */
export function rescueForOpenRanges({ openRanges }: Store, pos: number): void {
  let totalBytes = 0;
  let largest: OpenRange | undefined;
  for (const range of openRanges) {
    range.rescue(pos);
    totalBytes += range.rescuedBytes;
    if (range.rescuedBytes > (largest?.rescuedBytes ?? 0)) largest = range;
  }
  if (totalBytes > RESCUED_BYTES_MAX) largest?.close(new RangeOvertaken());
}
