import type { Json, KubeObject } from "../../../kube/meta/index.js";
import { encodeListFrame, encodeListItem, encodeYaml, type KindSchema } from "../../../kube/schema/index.js";
import { type Bytes, concatBytes, NO_BYTES, utf8 } from "../../../lib/base/index.js";
import { wantsPretty } from "../chain/index.js";
import type { Exchange } from "./exchange.js";
import { LIST_PIECE_BYTES } from "./limits.js";
import type { Output } from "./negotiation.js";
import { jsonOf, kindOf } from "./respond.js";

// Encodes a list response as JSON, YAML or protobuf in chunks, so that a large list neither blocks the event loop nor
// is held in memory at once.

/** A list or table whose elements are built only when they are encoded. */
export interface LazyList {
  /** The list without its elements. Its last field, `items` or `rows`, is an empty array. */
  readonly frame: KubeObject;
  readonly length: number;
  element(index: number): Json;
  /** Returns the element's JSON if the cache has it. */
  readonly encoded?: (index: number) => string | readonly Bytes[] | undefined;
  /** Returns an object that identifies this element across all lists that contain it. */
  identity(index: number): object;
}

/** Yields the same bytes as `encodeValue` for the whole list. Throws immediately if the list cannot be encoded in this format. */
export function encodeListInPieces(exchange: Exchange, list: LazyList, { format }: Output): Iterable<Bytes> {
  if (format === "protobuf") {
    const kind = kindOf(list.frame);
    return { [Symbol.iterator]: () => protobufPieces(list, kind) };
  }
  return { [Symbol.iterator]: () => (format === "json" ? jsonPieces(exchange, list) : yamlPieces(list)) };
}

/** Collects small parts into a chunk. Strings are joined first: converting each one to bytes takes four times as long. */
class PieceBuffer {
  #parts: Bytes[] = [];
  #text = "";
  size = 0;

  add(part: string | Bytes): void {
    this.size += part.length;
    if (typeof part === "string") this.#text += part;
    else this.#parts.push(this.#takeText(), part);
  }
  take(): Bytes {
    const bytes = this.#parts.length === 0 ? this.#takeText() : concatBytes([...this.#parts, this.#takeText()]);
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

function* jsonPieces(exchange: Exchange, list: LazyList): Generator<Bytes> {
  const isPretty = wantsPretty(exchange.request.header("user-agent"), exchange.info.query);
  const frame = jsonOf(exchange, list.frame);
  const itemsOffset = frame.lastIndexOf("[]") + 1;
  const piece = new PieceBuffer();
  piece.add(frame.slice(0, itemsOffset));
  for (let i = 0; i < list.length; i++) {
    if (i > 0) piece.add(",");
    const json = list.encoded?.(i) ?? jsonOf(exchange, list.element(i)).trimEnd();
    if (typeof json !== "string") for (const part of json) piece.add(part);
    else piece.add(isPretty ? ELEMENT_INDENT + json.replaceAll("\n", ELEMENT_INDENT) : json);
    if (piece.size >= LIST_PIECE_BYTES) yield piece.take();
  }
  piece.add(`${isPretty && list.length > 0 ? "\n  " : ""}${frame.slice(itemsOffset)}`);
  yield piece.take();
}

/** The YAML library is slow, so each element is its own chunk. Sequences are not indented, so an element encodes the same on its own. */
function* yamlPieces(list: LazyList): Generator<Bytes> {
  const frame = encodeYaml(list.frame);
  const empty = " []\n";
  const itemsOffset = frame.lastIndexOf(empty);
  yield utf8(`${frame.slice(0, itemsOffset)}${list.length === 0 ? empty : "\n"}`);
  for (let i = 0; i < list.length; i++) yield utf8(encodeYaml([list.element(i)]));
  yield utf8(frame.slice(itemsOffset + empty.length));
}

/** Caches the sizes of encoded items for each kind of list, so that only the first list encodes them twice. */
const ITEM_SIZES = new WeakMap<KindSchema, WeakMap<object, number>>();
/** Looking up a cached size counts as this many bytes of work. */
const LOOKUP_BYTES = 16;

/** The protobuf envelope begins with the total size of the items, so they are measured first, as kube-apiserver does. */
function* protobufPieces(list: LazyList, kind: KindSchema): Generator<Bytes> {
  const sizes = ITEM_SIZES.get(kind) ?? new WeakMap<object, number>();
  ITEM_SIZES.set(kind, sizes);
  let declaredBytes = 0;
  for (let i = 0, work = 0; i < list.length; i++) {
    const cachedSize = sizes.get(list.identity(i));
    const size = cachedSize ?? encodeListItem(list.element(i), kind).length;
    if (cachedSize === undefined) sizes.set(list.identity(i), size);
    declaredBytes += size;
    work += cachedSize === undefined ? size : LOOKUP_BYTES;
    if (work < LIST_PIECE_BYTES) continue;
    work = 0;
    // An empty chunk lets the caller yield to the event loop.
    yield NO_BYTES;
  }
  const [head, tail] = encodeListFrame(list.frame, kind, declaredBytes);
  const piece = new PieceBuffer();
  piece.add(head);
  for (let i = 0; i < list.length; i++) {
    const item = encodeListItem(list.element(i), kind);
    sizes.set(list.identity(i), item.length);
    declaredBytes -= item.length;
    piece.add(item);
    if (piece.size >= LIST_PIECE_BYTES) yield piece.take();
  }
  // An object's encoding may have changed since its size was cached, if its schema changed. The cache is now updated, so a retry succeeds.
  if (declaredBytes !== 0) throw new Error("the items of a list changed their size");
  piece.add(tail);
  yield piece.take();
}
