import { type Bytes, utf8Text } from "../../lib/base/index.ts";
import {
  BUCKET_FLAG,
  BUCKET_HEAD_BYTES,
  ELEMENT_BYTES,
  type Meta,
  PAGE_BYTES_MAX,
  PAGE_BYTES_MIN,
  PAGE_FLAG,
  PAGE_HEAD_BYTES,
  readMeta,
  readPageHead,
} from "./format.ts";
import { isAscending } from "./level.ts";

/** Where the file lies. Reads are synchronous: whole databases are read by programs that do nothing else. */
export interface PageSource {
  /** Shorter than asked for at the end of the file. The bytes stay as they are: views of them are handed out. */
  read(at: number, length: number): Buffer;
}

/** The file is no database of bbolt's, or not what was written. */
export class DatabaseDamaged extends Error {
  override readonly name = "DatabaseDamaged";
}

/** Deeper than any tree of 2^64 keys. */
const DEPTH_MAX = 64;

interface Element {
  readonly key: Buffer;
  readonly value: Buffer;
  readonly flags: number;
  readonly child: number;
}
/** A bucket's tree, or the one leaf that lies in its value. */
type Root = { readonly kind: "page"; readonly id: number } | { readonly kind: "inline"; readonly page: Buffer };

/** Reads a database file that must not change while it is read. Every page number and offset is checked before use. */
export class DatabaseReader {
  readonly #source: PageSource;
  readonly #meta: Meta;
  readonly #buckets = new Map<string, Root>();

  constructor(source: PageSource) {
    this.#source = source;
    this.#meta = newestMeta(source);
    for (const { key, value, flags } of this.#elements({ kind: "page", id: this.#meta.root }))
      if (flags === BUCKET_FLAG) this.#buckets.set(utf8Text(key), rootOf(value));
  }

  bucketNames(): readonly string[] {
    return [...this.#buckets.keys()];
  }

  /** The pairs in order; none of a bucket that does not exist. Views of what the source read. */
  *pairs(bucket: string): Generator<readonly [key: Buffer, value: Buffer]> {
    const root = this.#buckets.get(bucket);
    if (root === undefined) return;
    for (const { key, value, flags } of this.#elements(root)) {
      if (flags !== 0) throw new DatabaseDamaged(`bucket ${bucket} holds another bucket`);
      yield [key, value];
    }
  }

  *#elements(root: Root): Generator<Element> {
    let last: Bytes | undefined;
    for (const leaf of this.#leaves(root)) {
      for (const element of elementsOf(leaf, "leaf")) {
        if (!isAscending(last, element.key)) throw new DatabaseDamaged("keys are out of order");
        last = element.key;
        yield element;
      }
    }
  }

  /** From the left. A page that is reached by two ways is damage, and could make the walk endless. */
  *#leaves(root: Root): Generator<Buffer> {
    if (root.kind === "inline") {
      yield root.page;
      return;
    }
    const ahead = [{ id: root.id, depth: 0 }];
    for (let visited = 0; ; visited++) {
      const next = ahead.pop();
      if (next === undefined) return;
      if (visited > this.#meta.pages || next.depth > DEPTH_MAX) throw new DatabaseDamaged("its pages form a circle");
      const page = this.#page(next.id);
      if ((readPageHead(page).flags & PAGE_FLAG.leaf) !== 0) yield page;
      else for (const { child } of elementsOf(page, "branch").reverse()) ahead.push({ id: child, depth: next.depth + 1 });
    }
  }

  #page(id: number): Buffer {
    const { pageBytes, pages } = this.#meta;
    if (id < 2 || id >= pages) throw new DatabaseDamaged(`page ${id} of ${pages}`);
    const first = this.#source.read(id * pageBytes, pageBytes);
    if (first.length < pageBytes) throw new DatabaseDamaged(`page ${id} lies behind the end of the file`);
    const head = readPageHead(first);
    if (head.id !== id) throw new DatabaseDamaged(`page ${id} says that it is page ${head.id}`);
    if (head.overflow === 0) return first;
    if (id + head.overflow >= pages) throw new DatabaseDamaged(`page ${id} goes on behind the last page`);
    const bytes = (head.overflow + 1) * pageBytes;
    const whole = this.#source.read(id * pageBytes, bytes);
    if (whole.length < bytes) throw new DatabaseDamaged(`page ${id} is cut off`);
    return whole;
  }
}

function rootOf(value: Buffer): Root {
  if (value.length < BUCKET_HEAD_BYTES) throw new DatabaseDamaged(`a bucket of ${value.length} bytes`);
  const id = Number(value.readBigUInt64LE(0));
  if (id !== 0) return { kind: "page", id };
  const page = value.subarray(BUCKET_HEAD_BYTES);
  if (page.length < PAGE_HEAD_BYTES) throw new DatabaseDamaged("a bucket without its page");
  return { kind: "inline", page };
}

function elementsOf(page: Buffer, kind: "leaf" | "branch"): Element[] {
  const { id, flags, count } = readPageHead(page);
  if ((flags & PAGE_FLAG[kind]) === 0) throw new DatabaseDamaged(`page ${id} is no ${kind}`);
  if (PAGE_HEAD_BYTES + count * ELEMENT_BYTES > page.length) throw new DatabaseDamaged(`page ${id} has no room for ${count} elements`);
  const elements: Element[] = [];
  for (let i = 0, head = PAGE_HEAD_BYTES; i < count; i++, head += ELEMENT_BYTES) {
    const isLeaf = kind === "leaf";
    const from = head + page.readUInt32LE(isLeaf ? head + 4 : head);
    const split = from + page.readUInt32LE(isLeaf ? head + 8 : head + 4);
    const to = isLeaf ? split + page.readUInt32LE(head + 12) : split;
    if (to > page.length) throw new DatabaseDamaged(`an element of page ${id} ends behind it`);
    elements.push({
      key: page.subarray(from, split),
      value: page.subarray(split, to),
      flags: isLeaf ? page.readUInt32LE(head) : 0,
      child: isLeaf ? 0 : Number(page.readBigUInt64LE(head + 8)),
    });
  }
  return elements;
}

/** Either meta page may be the one that was being written when the machine went down. */
function newestMeta(source: PageSource): Meta {
  const metas = [...metasOf(source)].sort((a, b) => Number(b.transaction - a.transaction));
  const newest = metas[0];
  if (newest === undefined) throw new DatabaseDamaged("it does not begin as a database of bbolt's does");
  return newest;
}

function* metasOf(source: PageSource): Generator<Meta> {
  const first = readMeta(source.read(0, PAGE_BYTES_MIN));
  if (first && isPossible(first)) yield first;
  // Where the second begins is known from the first, or has to be tried.
  for (let bytes = PAGE_BYTES_MIN; bytes <= PAGE_BYTES_MAX; bytes *= 2) {
    const second = readMeta(source.read(bytes, PAGE_BYTES_MIN));
    if (second?.pageBytes === bytes && isPossible(second)) yield second;
  }
}
const isPossible = ({ pageBytes }: Meta): boolean =>
  pageBytes >= PAGE_BYTES_MIN && pageBytes <= PAGE_BYTES_MAX && (pageBytes & (pageBytes - 1)) === 0;

/** Whether a file's first bytes (PAGE_BYTES_MIN of them) are those of a database. */
export const looksLikeDatabase = (start: Buffer): boolean => readMeta(start) !== undefined;
