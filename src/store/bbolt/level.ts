import { type Bytes, NO_BYTES } from "../../lib/base/index.ts";
import { ELEMENT_BYTES, ELEMENTS_MAX, PAGE_BYTES, PAGE_FLAG, PAGE_HEAD_BYTES, writePageHead } from "./format.ts";

/** One element of a page: a leaf's key and value, or a branch's key and the page below it. */
export interface Element {
  readonly key: Bytes;
  readonly value: Bytes;
  /** Leaf: BUCKET_FLAG or 0. */
  readonly flags: number;
  /** Branch: the page whose first key this is. */
  readonly child: number;
}

export interface PageSink {
  /** Takes `elements` as the next page, and returns its number. */
  add(kind: "leaf" | "branch", elements: readonly Element[], bytes: number): number;
}

const bytesOf = (element: Element): number => ELEMENT_BYTES + element.key.length + element.value.length;
/** A branch with one child is no branch: bbolt never writes one. */
const BRANCH_ELEMENTS_MIN = 2;

/** One level of a bucket's tree, filled from the left. Full pages go to the sink, and their first keys to the level above. */
export class Level {
  readonly #sink: PageSink;
  readonly #kind: "leaf" | "branch";
  #above: Level | undefined;
  #waiting: Element[] = [];
  #bytes = PAGE_HEAD_BYTES;

  constructor(sink: PageSink, kind: "leaf" | "branch") {
    this.#sink = sink;
    this.#kind = kind;
  }

  get lastKey(): Bytes | undefined {
    return this.#waiting.at(-1)?.key;
  }

  push(element: Element): void {
    const bytes = bytesOf(element);
    const full = this.#bytes + bytes > PAGE_BYTES || this.#waiting.length === ELEMENTS_MAX;
    // So many stay behind that what follows can always be a page of its own.
    const stay = this.#kind === "leaf" ? 0 : BRANCH_ELEMENTS_MIN - 1;
    if (full && this.#waiting.length > stay * 2) this.#cut(stay);
    this.#waiting.push(element);
    this.#bytes += bytes;
  }

  #cut(stay: number): void {
    const later = this.#waiting.splice(this.#waiting.length - stay, stay);
    const laterBytes = later.reduce((sum, e) => sum + bytesOf(e), 0);
    this.#above ??= new Level(this.#sink, "branch");
    this.#above.push(this.#page(this.#bytes - laterBytes));
    this.#waiting = later;
    this.#bytes = PAGE_HEAD_BYTES + laterBytes;
  }

  #page(bytes: number): Element {
    const key = this.#waiting[0]?.key ?? NO_BYTES;
    return { key, value: NO_BYTES, flags: 0, child: this.#sink.add(this.#kind, this.#waiting, bytes) };
  }

  /** The number of the root's page. */
  finish(): number {
    const last = this.#page(this.#bytes);
    this.#waiting = [];
    if (this.#above === undefined) return last.child;
    this.#above.push(last);
    return this.#above.finish();
  }
}

export const pagesFor = (bytes: number): number => Math.ceil(bytes / PAGE_BYTES);

/** Writes the page as it lies in the file. `out` has the size of the page with all of its overflow, and is zeroed. */
export function writePage(out: Buffer, id: number, kind: "leaf" | "branch", elements: readonly Element[]): void {
  const pages = out.length / PAGE_BYTES;
  writePageHead(out, { id, flags: PAGE_FLAG[kind], count: elements.length, overflow: pages - 1 });
  let head = PAGE_HEAD_BYTES;
  let at = PAGE_HEAD_BYTES + elements.length * ELEMENT_BYTES;
  for (const { key, value, flags, child } of elements) {
    if (kind === "leaf") {
      out.writeUInt32LE(flags, head);
      out.writeUInt32LE(at - head, head + 4);
      out.writeUInt32LE(key.length, head + 8);
      out.writeUInt32LE(value.length, head + 12);
    } else {
      out.writeUInt32LE(at - head, head);
      out.writeUInt32LE(key.length, head + 4);
      out.writeBigUInt64LE(BigInt(child), head + 8);
    }
    out.set(key, at);
    out.set(value, at + key.length);
    head += ELEMENT_BYTES;
    at += key.length + value.length;
  }
}

/** Keys are short, so a loop is faster than the native comparison. */
export function isAscending(before: Bytes | undefined, key: Bytes): boolean {
  if (before === undefined) return true;
  const shared = Math.min(before.length, key.length);
  for (let i = 0; i < shared; i++) if (before[i] !== key[i]) return (before[i] as number) < (key[i] as number);
  return before.length < key.length;
}
