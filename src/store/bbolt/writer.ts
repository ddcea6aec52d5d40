import { type Bytes, check, compareBytes, utf8 } from "../../lib/base/index.ts";
import {
  BUCKET_FLAG,
  BUCKET_HEAD_BYTES,
  KEY_BYTES_MAX,
  metaPage,
  PAGE_BYTES,
  PAGE_FLAG,
  VALUE_BYTES_MAX,
  writePageHead,
} from "./format.ts";
import { type Element, isAscending, Level, type PageSink, pagesFor, writePage } from "./level.ts";

/** What the first pages say of those behind them. */
export interface Layout {
  readonly root: number;
  /** All of the file. */
  readonly pages: number;
}
export const fileBytes = (layout: Layout): number => layout.pages * PAGE_BYTES;

/** Two meta pages and the freelist. */
const FREELIST_PAGE = 2;
const FIRST_DATA_PAGE = 3;
/** Neighbouring pages share a buffer of this size, because an allocation costs more than filling a page. */
const RUN_BYTES = 64 * PAGE_BYTES;

/** Writes a database in one go: buckets one after the other, keys of each in order, trees from the bottom up. Only the pages that are being
 *  filled are in memory. The file begins with what is known at its end, so it is gone through twice: once without a layout, which builds no
 *  pages, looks at lengths alone and returns the layout from `finish`, and once with it. */
export class DatabaseWriter implements PageSink {
  readonly #layout: Layout | undefined;
  readonly #buckets: Element[] = [];
  #nextPage = FIRST_DATA_PAGE;
  #ready: Bytes[] = [];
  #run = Buffer.alloc(0);
  #runUsed = 0;
  #bucket: { readonly name: Bytes; readonly leaves: Level } | undefined;

  constructor(layout?: Layout) {
    this.#layout = layout;
    if (layout) this.#ready.push(...firstPages(layout));
  }

  /** Ends the bucket before it. */
  beginBucket(name: string): void {
    this.#endBucket();
    this.#bucket = { name: utf8(name), leaves: new Level(this, "leaf") };
  }

  /** Neither array may change before its page was taken. */
  put(key: Bytes, value: Bytes): void {
    const leaves = this.#bucket?.leaves;
    check(leaves !== undefined, "a pair belongs to a bucket");
    check(key.length > 0 && key.length <= KEY_BYTES_MAX, "a key's length");
    check(value.length <= VALUE_BYTES_MAX, "a value's length");
    if (this.#layout) check(isAscending(leaves.lastKey, key), "keys come in order");
    leaves.push({ key, value, flags: 0, child: 0 });
  }

  #endBucket(): void {
    if (!this.#bucket) return;
    const { name, leaves } = this.#bucket;
    const value = Buffer.alloc(BUCKET_HEAD_BYTES);
    value.writeBigUInt64LE(BigInt(leaves.finish()), 0);
    this.#buckets.push({ key: name, value, flags: BUCKET_FLAG, child: 0 });
    this.#bucket = undefined;
  }

  finish(): Layout {
    this.#endBucket();
    const root = new Level(this, "leaf");
    this.#buckets.sort((a, b) => compareBytes(a.key, b.key));
    for (const bucket of this.#buckets) {
      check(isAscending(root.lastKey, bucket.key), "a bucket is written once");
      root.push(bucket);
    }
    const layout = { root: root.finish(), pages: this.#nextPage };
    this.#endRun();
    if (this.#layout)
      check(layout.root === this.#layout.root && layout.pages === this.#layout.pages, "both passes were given the same pairs");
    return layout;
  }

  /** Returns the runs of whole pages that were finished since the last call, in the file's order. */
  take(): readonly Bytes[] {
    const ready = this.#ready;
    this.#ready = [];
    return ready;
  }

  add(kind: "leaf" | "branch", elements: readonly Element[], bytes: number): number {
    const id = this.#nextPage;
    this.#nextPage += pagesFor(bytes);
    if (this.#layout) writePage(this.#allocate(pagesFor(bytes) * PAGE_BYTES), id, kind, elements);
    return id;
  }

  #allocate(bytes: number): Buffer {
    if (this.#runUsed + bytes > this.#run.length) {
      this.#endRun();
      this.#run = Buffer.alloc(Math.max(bytes, RUN_BYTES));
    }
    this.#runUsed += bytes;
    return this.#run.subarray(this.#runUsed - bytes, this.#runUsed);
  }

  #endRun(): void {
    if (this.#runUsed > 0) this.#ready.push(this.#run.subarray(0, this.#runUsed));
    this.#runUsed = 0;
  }
}

function firstPages({ root, pages }: Layout): readonly Bytes[] {
  const meta = { pageBytes: PAGE_BYTES, root, freelist: FREELIST_PAGE, pages };
  const freelist = Buffer.alloc(PAGE_BYTES);
  writePageHead(freelist, { id: FREELIST_PAGE, flags: PAGE_FLAG.freelist, count: 0, overflow: 0 });
  return [metaPage(0, { ...meta, transaction: 0n }), metaPage(1, { ...meta, transaction: 1n }), freelist];
}
