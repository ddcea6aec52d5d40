import type { Json, KubeObject } from "../../../kube/meta/index.ts";
import { createListItemEncoder, encodeListFrame, encodeYaml, type KindSchema } from "../../../kube/schema/index.ts";
import { type Bytes, concatBytes, NO_BYTES, utf8 } from "../../../lib/base/index.ts";
import { wantsPretty } from "../chain/index.ts";
import type { Exchange } from "./exchange.ts";
import { LIST_CHUNK_BYTES } from "./limits.ts";
import type { Output } from "./negotiation.ts";
import { encodeResponseJson, findKindSchema } from "./respond.ts";

// Encodes a list response as JSON, YAML or protobuf in chunks, so that a large list neither blocks the event loop nor
// is held in memory at once.

/** A list or table whose elements are built only when they are encoded. */
export interface LazyList {
  /** The list without its elements. Its last field, `items` or `rows`, is an empty array. */
  readonly envelope: KubeObject;
  readonly length: number;
  element(index: number): Json;
  /** Returns the element's already encoded JSON, if the watch cache has it. */
  readonly cachedJson?: (index: number) => string | readonly Bytes[] | undefined;
  /** Returns the bytes that an earlier list has encoded for the element, or else calls `encode`. */
  readonly reuse?: (index: number, encode: () => Bytes) => Bytes;
  /** Returns the key under which the element's encoded size is cached. Lists that share an element return the same object for it. */
  sizeCacheKey(index: number): object;
}

/**
 * Yields the same bytes as encoding the whole list at once. `exchange` is the request that is being answered. Throws
 * immediately if the list cannot be encoded in this format.
 */
export function encodeListInChunks(exchange: Exchange, list: LazyList, { format }: Output): Iterable<Bytes> {
  if (format === "protobuf") {
    const kind = findKindSchema(list.envelope);
    return { [Symbol.iterator]: () => protobufChunks(list, kind) };
  }
  return { [Symbol.iterator]: () => (format === "json" ? jsonChunks(exchange, list) : yamlChunks(list)) };
}

/** Collects small parts into a chunk. Strings are joined first: converting each one to bytes takes four times as long. */
class ChunkBuffer {
  #parts: Bytes[] = [];
  #text = "";
  size = 0;

  add(part: string | Bytes): void {
    this.size += part.length;
    if (typeof part === "string") this.#text += part;
    else if (this.#text === "") this.#parts.push(part);
    else this.#parts.push(this.#takeText(), part);
  }

  take(): Bytes {
    if (this.#text !== "") this.#parts.push(this.#takeText());
    const bytes = this.#parts.length > 1 ? concatBytes(this.#parts) : (this.#parts[0] ?? NO_BYTES);
    this.#parts = [];
    this.size = 0;
    return bytes;
  }

  #takeText(): Bytes {
    const text = this.#text;
    this.#text = "";
    return text === "" ? NO_BYTES : utf8(text);
  }
}

const ELEMENT_INDENT = "\n    ";

function* jsonChunks(exchange: Exchange, list: LazyList): Generator<Bytes> {
  const isPretty = wantsPretty(exchange.request.header("user-agent"), exchange.info.query);
  const envelope = encodeResponseJson(exchange, list.envelope);
  // The elements are inserted between the brackets of the envelope's empty array.
  const itemsOffset = envelope.lastIndexOf("[]") + 1;
  const chunk = new ChunkBuffer();
  chunk.add(envelope.slice(0, itemsOffset));
  for (let i = 0; i < list.length; i++) {
    if (i > 0) chunk.add(",");
    const encode = (): string => encodeResponseJson(exchange, list.element(i)).trimEnd();
    const json = list.cachedJson?.(i) ?? (list.reuse ? [list.reuse(i, () => utf8(encode()))] : encode());
    if (typeof json !== "string") for (const part of json) chunk.add(part);
    else chunk.add(isPretty ? ELEMENT_INDENT + json.replaceAll("\n", ELEMENT_INDENT) : json);
    if (chunk.size >= LIST_CHUNK_BYTES) yield chunk.take();
  }
  chunk.add(`${isPretty && list.length > 0 ? "\n  " : ""}${envelope.slice(itemsOffset)}`);
  yield chunk.take();
}

/** The YAML library is slow, so each element is its own chunk. Sequences are not indented, so an element encodes the same on its own. */
function* yamlChunks(list: LazyList): Generator<Bytes> {
  const envelope = encodeYaml(list.envelope);
  const empty = " []\n";
  const itemsOffset = envelope.lastIndexOf(empty);
  yield utf8(`${envelope.slice(0, itemsOffset)}${list.length === 0 ? empty : "\n"}`);
  for (let i = 0; i < list.length; i++) yield utf8(encodeYaml([list.element(i)]));
  yield utf8(envelope.slice(itemsOffset + empty.length));
}

/**
 * A protobuf list begins with the total size of its items. As in kube-apiserver, an item that is not kept is therefore encoded twice: first to measure
 * it, and then to send it. This cache of the sizes, for each kind of list, saves later lists the first encoding.
 */
const ITEM_SIZES = new WeakMap<KindSchema, WeakMap<object, number>>();
/** Looking up a cached size takes time too. When deciding whether to yield, a lookup counts like encoding this many bytes. */
const LOOKUP_BYTES = 16;

type EncodeAt = (index: number) => Bytes;

function createProtobufItems(list: LazyList, kind: KindSchema): EncodeAt {
  const encodeItem = createListItemEncoder(kind);
  return (index) => {
    const encode = (): Bytes => encodeItem(list.element(index));
    return list.reuse?.(index, encode) ?? encode();
  };
}

/** Returns the total encoded size of the items. Meanwhile it yields empty chunks, which let the caller yield to the event loop. */
function* measureItems(list: LazyList, encodeAt: EncodeAt, sizes: WeakMap<object, number>): Generator<Bytes, number> {
  let totalBytes = 0;
  let bytesSinceYield = 0;
  for (let i = 0; i < list.length; i++) {
    const cachedSize = sizes.get(list.sizeCacheKey(i));
    const size = cachedSize ?? encodeAt(i).length;
    if (cachedSize === undefined) sizes.set(list.sizeCacheKey(i), size);
    totalBytes += size;

    bytesSinceYield += cachedSize === undefined ? size : LOOKUP_BYTES;
    if (bytesSinceYield >= LIST_CHUNK_BYTES) {
      bytesSinceYield = 0;
      yield NO_BYTES;
    }
  }
  return totalBytes;
}

function* protobufChunks(list: LazyList, kind: KindSchema): Generator<Bytes> {
  const sizes = ITEM_SIZES.get(kind) ?? new WeakMap<object, number>();
  ITEM_SIZES.set(kind, sizes);
  const encodeAt = createProtobufItems(list, kind);
  const measuredBytes = yield* measureItems(list, encodeAt, sizes);
  const [head, tail] = encodeListFrame(list.envelope, kind, measuredBytes);

  let encodedBytes = 0;
  const chunk = new ChunkBuffer();
  chunk.add(head);
  for (let i = 0; i < list.length; i++) {
    const item = encodeAt(i);
    encodedBytes += item.length;
    chunk.add(item);
    if (chunk.size >= LIST_CHUNK_BYTES) yield chunk.take();
  }
  if (encodedBytes !== measuredBytes) {
    // An object's encoding may have changed since its size was cached, if its schema changed. Without the old sizes, a retry succeeds.
    ITEM_SIZES.delete(kind);
    throw new Error("the items of a list changed their size");
  }
  chunk.add(tail);
  yield chunk.take();
}
