import { check } from "../../../lib/base/index.ts";
import {
  KEY_ORDER_AFTER_MISSES,
  KEY_ORDER_SEARCH_SKIPS,
  LOG_BLOCK_BITS,
  LOG_BLOCK_SPARSE,
  LOG_BLOCKS_MAX,
  LOG_SHORTCUT_STEPS,
} from "../limits.ts";
import { isWithin, type KeyBounds, KeyOrder } from "./key-order.ts";

const BLOCK = 1 << LOG_BLOCK_BITS;
const OFFSET_MASK = BLOCK - 1;
const TOMBSTONE = 0x8000_0000;

/** No record. */
export const NONE = 0xffff_ffff;
const HOLE = NONE;

/** Columns of up to 4096 records, outside the JS heap. A removed record leaves a hole (slot = HOLE) that keeps its revision. */
class Block {
  readonly id: number;
  used = 0;
  live = 0;
  readonly main: Float64Array;
  /** Total bytes superseded by all records up to and including this one. The difference of two such sums is what a compaction frees. */
  readonly freed: Float64Array;
  /** Sub revision; the top bit marks a tombstone. */
  readonly sub: Uint32Array;
  readonly slot: Uint32Array;
  /** Next older and next newer record of the same key. */
  readonly older: Uint32Array;
  readonly newer: Uint32Array;
  readonly bytes: Uint32Array;
  /** The encoded record is shorter than `bytes` by this much, because that includes a fixed overhead instead of tags and numbers. */
  readonly slack: Uint8Array;
  /** This is dropped when a record is removed or moved. */
  keyOrder: KeyOrder | undefined;
  constructor(id: number) {
    this.id = id;
    const buffer = new ArrayBuffer(BLOCK * 37);
    this.main = new Float64Array(buffer, 0, BLOCK);
    this.freed = new Float64Array(buffer, BLOCK * 8, BLOCK);
    this.sub = new Uint32Array(buffer, BLOCK * 16, BLOCK);
    this.slot = new Uint32Array(buffer, BLOCK * 20, BLOCK);
    this.older = new Uint32Array(buffer, BLOCK * 24, BLOCK);
    this.newer = new Uint32Array(buffer, BLOCK * 28, BLOCK);
    this.bytes = new Uint32Array(buffer, BLOCK * 32, BLOCK);
    this.slack = new Uint8Array(buffer, BLOCK * 36, BLOCK);
  }
}

export interface NewRecord {
  readonly main: number;
  readonly sub: number;
  readonly tombstone: boolean;
  readonly slot: number;
  readonly older: number;
  readonly bytes: number;
  readonly encodedBytes: number;
}

/** Gets the records of a range of keys. Both methods return false to end the walk. */
export interface KeyWalker {
  readonly bounds: KeyBounds;
  /** These are the keys by their slots. */
  readonly keys: readonly (string | undefined)[];
  take(pos: number): boolean;
  /** Reports that the walk has reached revision `main`, and has spent the work of passing over `skips` records. */
  pass(main: number, skips: number): boolean;
}

/**
 * Every stored revision record in (main, sub) order, linked per key in both directions. Historical reads, watches that catch up, compaction
 * and hashes use it without reading the backend. A position is valid until the record is removed or `tidy` moves it.
 */
export class RevisionLog {
  readonly #blocks: (Block | undefined)[] = [];
  readonly #freeIds: number[] = [];
  #order: Block[] = [];
  #tail: Block | undefined;
  #freed = 0;
  #live = 0;
  readonly #sparse = new Set<Block>();
  /** These are shortcuts into long histories: for a slot, some of its positions, oldest first. Removing or moving a record drops all of them. */
  readonly #shortcuts = new Map<number, number[]>();
  readonly #onMove: (slot: number, to: number) => void;

  /** `onMove` is called when the newest record of `slot` gets a new position. */
  constructor(onMove: (slot: number, to: number) => void) {
    this.#onMove = onMove;
  }

  get live(): number {
    return this.#live;
  }
  /** Bytes superseded so far by all records ever appended. */
  get freed(): number {
    return this.#freed;
  }

  #block(pos: number): Block {
    return this.#blocks[pos >>> LOG_BLOCK_BITS] as Block;
  }
  main(pos: number): number {
    return this.#block(pos).main[pos & OFFSET_MASK] as number;
  }
  sub(pos: number): number {
    return (this.#block(pos).sub[pos & OFFSET_MASK] as number) & 0x7fff_ffff;
  }
  isTombstone(pos: number): boolean {
    return (this.#block(pos).sub[pos & OFFSET_MASK] as number) >= TOMBSTONE;
  }
  slot(pos: number): number {
    return this.#block(pos).slot[pos & OFFSET_MASK] as number;
  }
  older(pos: number): number {
    return this.#block(pos).older[pos & OFFSET_MASK] as number;
  }
  newer(pos: number): number {
    return this.#block(pos).newer[pos & OFFSET_MASK] as number;
  }
  bytes(pos: number): number {
    return this.#block(pos).bytes[pos & OFFSET_MASK] as number;
  }
  encodedBytes(pos: number): number {
    return this.bytes(pos) - (this.#block(pos).slack[pos & OFFSET_MASK] as number);
  }

  /** Returns the newest record up to revision `main` of the key whose newest record is `head`, or NONE. */
  newestUpTo(head: number, main: number): number {
    let pos = head;
    for (let steps = 0; pos !== NONE && this.main(pos) > main; pos = this.older(pos))
      if (++steps > LOG_SHORTCUT_STEPS) return this.#searchLongHistory(head, main);
    return pos;
  }

  /** Starts at the nearest shortcut, and leaves new ones on the way, so that a stretch of the history is walked only once. */
  #searchLongHistory(head: number, main: number): number {
    const slot = this.slot(head);
    const shortcuts = this.#shortcuts.get(slot) ?? [];
    let [low, high] = [0, shortcuts.length];
    while (low < high) {
      const mid = (low + high) >>> 1;
      if (this.main(shortcuts[mid] as number) > main) high = mid;
      else low = mid + 1;
    }
    const passed: number[] = [];
    let pos = shortcuts[low] ?? head;
    for (let steps = 1; pos !== NONE && this.main(pos) > main; pos = this.older(pos))
      if (steps++ % LOG_SHORTCUT_STEPS === 0) passed.push(pos);
    if (passed.length > 0) this.#shortcuts.set(slot, shortcuts.slice(0, low).concat(passed.reverse(), shortcuts.slice(low)));
    return pos;
  }

  /** The record must be later in (main, sub) order than all others. Returns its position. */
  append(record: NewRecord): number {
    let block = this.#tail;
    if (block === undefined || block.used === BLOCK) block = this.#addBlock();
    const offset = block.used++;
    const pos = block.id * BLOCK + offset;
    block.live++;
    this.#live++;
    block.main[offset] = record.main;
    block.sub[offset] = record.tombstone ? record.sub + TOMBSTONE : record.sub;
    block.slot[offset] = record.slot;
    block.older[offset] = record.older;
    block.newer[offset] = NONE;
    block.bytes[offset] = record.bytes;
    block.slack[offset] = record.bytes - record.encodedBytes;
    if (record.older !== NONE) {
      const older = this.#block(record.older);
      const at = record.older & OFFSET_MASK;
      older.newer[at] = pos;
      // A tombstone's own bytes were counted when it was appended.
      if ((older.sub[at] as number) < TOMBSTONE) this.#freed += older.bytes[at] as number;
    }
    if (record.tombstone) this.#freed += record.bytes;
    block.freed[offset] = this.#freed;
    return pos;
  }

  #addBlock(): Block {
    const id = this.#freeIds.pop() ?? this.#blocks.length;
    check(id < LOG_BLOCKS_MAX, "revision log is full");
    const block = new Block(id);
    this.#blocks[id] = block;
    this.#order.push(block);
    const last = this.#tail;
    this.#tail = block;
    if (last !== undefined) this.#noteSparse(last);
    return block;
  }

  /** Unlinks the record and links its neighbours of the same key to each other. */
  remove(pos: number): void {
    if (this.#shortcuts.size > 0) this.#shortcuts.clear();
    const block = this.#block(pos);
    const offset = pos & OFFSET_MASK;
    const older = block.older[offset] as number;
    const newer = block.newer[offset] as number;
    if (older !== NONE) this.#block(older).newer[older & OFFSET_MASK] = newer;
    if (newer !== NONE) this.#block(newer).older[newer & OFFSET_MASK] = older;
    block.slot[offset] = HOLE;
    block.keyOrder = undefined;
    block.live--;
    this.#live--;
    this.#noteSparse(block);
  }

  #noteSparse(block: Block): void {
    if (block.live < LOG_BLOCK_SPARSE && block !== this.#tail) this.#sparse.add(block);
  }

  /**
   * Bytes that a compaction to `main` frees: everything superseded by records up to it, except tombstones exactly at `main`, which stay.
   */
  freedUpTo(main: number): number {
    const { block, offset } = this.#seek(main + 1, 0);
    if (offset === 0) return 0;
    const last = this.#order[block] as Block;
    return (last.freed[offset - 1] as number) - this.#tombstonesBack(main, block, offset - 1);
  }

  #tombstonesBack(main: number, fromBlock: number, fromOffset: number): number {
    let kept = 0;
    let offset = fromOffset;
    for (let i = fromBlock; i >= 0; i--) {
      const b = this.#order[i] as Block;
      for (; offset >= 0; offset--) {
        if (b.main[offset] !== main) return kept;
        if (b.slot[offset] !== HOLE && (b.sub[offset] as number) >= TOMBSTONE && this.#isLastAt(b, offset, main)) {
          kept += b.bytes[offset] as number;
        }
      }
      offset = i > 0 ? (this.#order[i - 1] as Block).used - 1 : -1;
    }
    return kept;
  }

  /** A transaction may delete a key and put it again: that tombstone is removed like any superseded record. */
  #isLastAt(block: Block, offset: number, main: number): boolean {
    const newer = block.newer[offset] as number;
    return newer === NONE || this.main(newer) > main;
  }

  /**
   * Visits live records from (main, sub) on, until `visit` returns false. `visit` must not append, remove or tidy, except that it may
   * remove the visited record and older ones.
   */
  walk(main: number, sub: number, visit: (pos: number) => boolean): void {
    const start = this.#seek(main, sub);
    let offset = start.offset;
    for (let i = start.block; i < this.#order.length; i++) {
      const block = this.#order[i] as Block;
      const base = block.id * BLOCK;
      for (; offset < block.used; offset++) {
        if (block.slot[offset] !== HOLE && !visit(base + offset)) return;
      }
      offset = 0;
    }
  }

  /** Visits the records of the walker's keys from revision `main` on, in their order. */
  walkKeys(main: number, walker: KeyWalker): void {
    const start = this.#seek(main, 0);
    for (let i = start.block; i < this.#order.length; i++)
      if (!walkBlock(this.#order[i] as Block, i === start.block ? start.offset : 0, walker)) return;
  }

  /** The first position, hole or not, whose revision is at or above (main, sub). */
  #seek(main: number, sub: number): { block: number; offset: number } {
    let low = 0;
    let high = this.#order.length;
    while (low < high) {
      const mid = (low + high) >>> 1;
      if (this.#below(this.#order[mid] as Block, 0, main, sub)) low = mid + 1;
      else high = mid;
    }
    if (low === 0) return { block: 0, offset: 0 };
    const block = this.#order[low - 1] as Block;
    let from = 0;
    let to = block.used;
    while (from < to) {
      const mid = (from + to) >>> 1;
      if (this.#below(block, mid, main, sub)) from = mid + 1;
      else to = mid;
    }
    return { block: low - 1, offset: from };
  }

  #below(block: Block, offset: number, main: number, sub: number): boolean {
    const theirs = block.main[offset] as number;
    return theirs < main || (theirs === main && ((block.sub[offset] as number) & 0x7fff_ffff) < sub);
  }

  /** Frees blocks that are mostly holes by joining neighbours. Moves records, so no `walk` may be running. */
  tidy(): void {
    if (this.#sparse.size === 0) return;
    this.#shortcuts.clear();
    let at = 0;
    const order: Block[] = [];
    for (const block of this.#order) {
      const previous = order[at - 1];
      if (block.live === 0 && block !== this.#tail) this.#drop(block);
      else if (previous !== undefined && block !== this.#tail && this.#joins(previous, block)) this.#join(previous, block);
      else {
        order.push(block);
        at++;
      }
    }
    this.#order = order;
    this.#sparse.clear();
  }

  #joins(a: Block, b: Block): boolean {
    return (this.#sparse.has(a) || this.#sparse.has(b)) && a.live + b.live <= BLOCK - LOG_BLOCK_SPARSE;
  }

  #drop(block: Block): void {
    this.#blocks[block.id] = undefined;
    this.#freeIds.push(block.id);
  }

  #join(into: Block, from: Block): void {
    const used = into.used;
    into.used = 0;
    into.keyOrder = undefined;
    for (let i = 0; i < used; i++) if (into.slot[i] !== HOLE) this.#move(into, i, into);
    for (let i = 0; i < from.used; i++) if (from.slot[i] !== HOLE) this.#move(from, i, into);
    into.live = into.used;
    this.#drop(from);
  }

  /** Moves a record to the next free position of `into`, which is never after its old one, and updates its links. */
  #move(from: Block, i: number, into: Block): void {
    const j = into.used++;
    const to = into.id * BLOCK + j;
    if (from === into && i === j) return;
    into.main[j] = from.main[i] as number;
    into.freed[j] = from.freed[i] as number;
    into.sub[j] = from.sub[i] as number;
    const slot = from.slot[i] as number;
    const older = from.older[i] as number;
    const newer = from.newer[i] as number;
    into.slot[j] = slot;
    into.older[j] = older;
    into.newer[j] = newer;
    into.bytes[j] = from.bytes[i] as number;
    into.slack[j] = from.slack[i] as number;
    if (older !== NONE) this.#block(older).newer[older & OFFSET_MASK] = to;
    if (newer === NONE) this.#onMove(slot, to);
    else this.#block(newer).older[newer & OFFSET_MASK] = to;
  }
}

/** A hole gets the empty key, which lies below every range. */
const keyAt = (block: Block, keys: KeyWalker["keys"], offset: number): string =>
  block.slot[offset] === HOLE ? "" : (keys[block.slot[offset] as number] as string);

const createKeyOrder = (block: Block, keys: KeyWalker["keys"]): KeyOrder => new KeyOrder((offset) => keyAt(block, keys, offset));

function walkBlock(block: Block, start: number, walker: KeyWalker): boolean {
  if (start === block.used) return true;
  block.keyOrder ??= createKeyOrder(block, walker.keys);
  const order = block.keyOrder;
  if (!walker.pass(block.main[start] as number, order.isWorthSorting ? KEY_ORDER_AFTER_MISSES : KEY_ORDER_SEARCH_SKIPS)) return false;
  if (order.isWorthSorting) order.sort(block.used);
  const base = block.id * BLOCK;
  const selected = order.select(walker.bounds);
  if (selected !== undefined) for (const offset of selected) if (offset >= start && !walker.take(base + offset)) return false;
  for (let offset = selected === undefined ? start : Math.max(start, order.sortedEnd); offset < block.used; offset++) {
    const isWanted = isWithin(walker.bounds, keyAt(block, walker.keys, offset));
    if (!isWanted && offset >= order.sortedEnd) order.misses++;
    if (!(isWanted ? walker.take(base + offset) : walker.pass(block.main[offset] as number, 1))) return false;
  }
  return true;
}
