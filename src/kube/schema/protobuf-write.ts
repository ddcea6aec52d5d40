import { type Bytes, check } from "../../lib/base/index.ts";
import { encodeJson, isObject, type Json, type JsonObject, type KubeObject, parseDuration, parseTime } from "../meta/index.ts";
import { type BuiltinField, BuiltinSchema, UnionSchema, type WireField, WrappedListSchema } from "./build.ts";
import type { KindSchema, ScalarType, Schema } from "./types.ts";

const VARINT = 0;
const FIXED64 = 1;
const LENGTH = 2;
/** Every message is written here until it outgrows this buffer. Encoding never waits, so two messages are never written at once. */
const SHARED_BUFFER = Buffer.allocUnsafe(32 * 1024);
/** Up to this length, a loop copies ASCII text more quickly than a call into Node.js. */
const SHORT_TEXT_CHARS_MAX = 48;

/** The value that a field had last. Its bytes are kept once it has been seen twice. */
interface LastValue {
  readonly value: object;
  bytes: Bytes | undefined;
}

/** Writes from back to front, so that the length of a message is known when it is written. So all calls are in reverse order. */
class BackWriter {
  #buffer = SHARED_BUFFER;
  #at = SHARED_BUFFER.length;
  readonly lastValues: Map<BuiltinField, LastValue> | undefined;

  constructor(lastValues?: Map<BuiltinField, LastValue>) {
    this.lastValues = lastValues;
  }
  get length(): number {
    return this.#buffer.length - this.#at;
  }
  bytes(): Bytes {
    const written = this.#buffer.subarray(this.#at);
    const isMostlyUsed = this.#at < written.length / 8;
    return this.#buffer !== SHARED_BUFFER && isMostlyUsed ? written : Buffer.from(written);
  }
  /** Copies what has been written since the writer had this length. */
  copySince(length: number): Bytes {
    return Buffer.from(this.#buffer.subarray(this.#at, this.#buffer.length - length));
  }

  #room(bytes: number): void {
    if (this.#at >= bytes) return;
    const used = this.length;
    // The spare room takes the fields before a large value, which would otherwise be copied again.
    const larger = Buffer.allocUnsafe(Math.max(this.#buffer.length * 2, used + bytes + SHARED_BUFFER.length));
    this.#buffer.copy(larger, larger.length - used, this.#at);
    this.#at = larger.length - used;
    this.#buffer = larger;
  }
  raw(bytes: Bytes): void {
    this.#room(bytes.length);
    this.#at -= bytes.length;
    this.#buffer.set(bytes, this.#at);
  }
  text(text: string): void {
    if (text.length <= SHORT_TEXT_CHARS_MAX && this.#tryAscii(text)) return;
    const bytes = Buffer.byteLength(text);
    this.#room(bytes);
    this.#at -= bytes;
    this.#buffer.write(text, this.#at);
  }
  #tryAscii(text: string): boolean {
    this.#room(text.length);
    const start = this.#at - text.length;
    for (let i = 0; i < text.length; i++) {
      const code = text.charCodeAt(i);
      if (code >= 0x80) return false;
      this.#buffer[start + i] = code;
    }
    this.#at = start;
    return true;
  }
  base64(text: string): void {
    const bytesMax = Buffer.byteLength(text, "base64");
    this.#room(bytesMax);
    const start = this.#at - bytesMax;
    const bytes = this.#buffer.write(text, start, bytesMax, "base64");
    this.#at -= bytes;
    // Line breaks count in the estimate, but give no bytes.
    if (bytes < bytesMax) this.#buffer.copyWithin(this.#at, start, start + bytes);
  }
  string(number: number, text: string): void {
    const before = this.length;
    this.text(text);
    this.varint(this.length - before);
    this.tag(number, LENGTH);
  }
  varint(value: number): void {
    if (value < 0 || value > 0xffff_ffff) {
      this.varint64(BigInt(value));
      return;
    }
    let size = 1;
    for (let rest = value; rest >= 0x80; rest = Math.floor(rest / 128)) size++;
    this.#room(size);
    this.#at -= size;
    let at = this.#at;
    let rest = value;
    for (; rest >= 0x80; rest >>>= 7) this.#buffer[at++] = (rest & 0x7f) | 0x80;
    this.#buffer[at] = rest;
  }
  varint64(value: bigint): void {
    const bytes: number[] = [];
    let rest = BigInt.asUintN(64, value);
    for (; rest >= 0x80n; rest >>= 7n) bytes.push(Number(rest & 0x7fn) | 0x80);
    bytes.push(Number(rest));
    this.raw(Uint8Array.from(bytes));
  }
  double(value: number): void {
    this.#room(8);
    this.#at -= 8;
    this.#buffer.writeDoubleLE(value, this.#at);
  }
  tag(number: number, wire: number): void {
    this.varint(number * 8 + wire);
  }
  /** What `body` writes, as a field with its length. */
  nested(number: number, body: () => void): void {
    const before = this.length;
    body();
    this.varint(this.length - before);
    this.tag(number, LENGTH);
  }
}

/** As in Go, absent pointers, lists, maps and bytes are left out; everything else is always written. */
function writeMessage(w: BackWriter, fields: readonly WireField[], object: JsonObject): void {
  for (let i = fields.length - 1; i >= 0; i--) {
    const field = fields[i] as WireField;
    if (field.kind === "inline") w.nested(field.number, () => writeMessage(w, field.fields, object));
    else writeOrRepeatField(w, field.field, object[field.field.name]);
  }
}

/** Objects from one template share their equal parts in memory, so the same part is often written for many items in a row. */
function writeOrRepeatField(w: BackWriter, field: BuiltinField, value: Json | undefined): void {
  const { lastValues } = w;
  if (lastValues === undefined || typeof value !== "object" || value === null) return writeField(w, field, value);
  const last = lastValues.get(field);
  if (last?.value !== value) {
    lastValues.set(field, { value, bytes: undefined });
    return writeField(w, field, value);
  }
  if (last.bytes !== undefined) return w.raw(last.bytes);
  const before = w.length;
  writeField(w, field, value);
  last.bytes = w.copySince(before);
}

function writeField(w: BackWriter, field: BuiltinField, value: Json | undefined): void {
  const { schema, number } = field;
  if (schema.kind === "list" && !(schema instanceof WrappedListSchema)) {
    if (!Array.isArray(value)) return;
    for (let i = value.length - 1; i >= 0; i--) writeValue(w, number, schema.items, value[i] as Json);
  } else if (schema.kind === "map") writeMap(w, number, schema.values, value);
  else if (field.pointer && (value === undefined || value === null)) return;
  else writeValue(w, number, schema, value);
}

function writeMap(w: BackWriter, number: number, values: Schema, map: Json | undefined): void {
  if (!isObject(map)) return;
  const keys = Object.keys(map);
  keys.sort(keys.some(hasSurrogate) ? byBytes : undefined);
  for (let i = keys.length - 1; i >= 0; i--) {
    const key = keys[i] as string;
    w.nested(number, () => {
      writeValue(w, 2, values, map[key]);
      w.string(1, key);
    });
  }
}
const hasSurrogate = (text: string): boolean => /[\ud800-\udfff]/.test(text);
/** Go sorts by bytes; JavaScript by UTF-16 units, which differs where a surrogate meets a character above it. */
const byBytes = (a: string, b: string): number => (a === b ? 0 : Buffer.compare(Buffer.from(a), Buffer.from(b)));

function writeValue(w: BackWriter, number: number, schema: Schema, value: Json | undefined): void {
  if (schema.kind === "scalar") writeScalar(w, number, schema.type, value);
  else if (schema instanceof BuiltinSchema) w.nested(number, () => writeMessage(w, schema.wire, isObject(value) ? value : {}));
  else if (schema instanceof UnionSchema) w.nested(number, () => writeUnion(w, schema, value));
  else if (schema.kind === "list") w.nested(number, () => writeStrings(w, 1, value));
  else w.nested(number, () => writeAny(w, value));
}
function writeStrings(w: BackWriter, number: number, value: Json | undefined): void {
  if (Array.isArray(value)) for (let i = value.length - 1; i >= 0; i--) writeScalar(w, number, "string", value[i]);
}
function writeAny(w: BackWriter, value: Json | undefined): void {
  if (value === undefined || value === null) return;
  w.string(1, encodeJson(value));
}

function writeUnion(w: BackWriter, schema: UnionSchema, value: Json | undefined): void {
  if (Array.isArray(value)) {
    if (schema.or === "strings") writeStrings(w, 2, value);
    else for (let i = value.length - 1; i >= 0; i--) writeValue(w, 2, schema.schema, value[i]);
    return;
  }
  const number = schema.or === "boolean" ? 2 : 1;
  if (isObject(value)) writeValue(w, number, schema.schema, value);
  if (schema.or === "boolean") writeScalar(w, 1, "boolean", isObject(value) || value === true);
}

function writeScalar(w: BackWriter, number: number, type: ScalarType, value: Json | undefined): void {
  switch (type) {
    case "string":
      w.string(number, typeof value === "string" ? value : "");
      break;
    case "boolean":
      w.varint(value === true ? 1 : 0);
      w.tag(number, VARINT);
      break;
    case "int32":
    case "int64":
      writeInteger(w, value);
      w.tag(number, VARINT);
      break;
    case "double":
      w.double(Number(value ?? 0));
      w.tag(number, FIXED64);
      break;
    case "bytes":
      if (typeof value === "string") w.nested(number, () => w.base64(value));
      break;
    case "time":
    case "microTime":
      w.nested(number, () => writeTime(w, type, value));
      break;
    case "duration":
      w.nested(number, () => {
        w.varint64(parseDuration(typeof value === "string" ? value : "0s") ?? 0n);
        w.tag(1, VARINT);
      });
      break;
    case "quantity":
      w.nested(number, () => writeScalar(w, 1, "string", value ?? "0"));
      break;
    default:
      w.nested(number, () => writeIntOrString(w, value));
  }
}
function writeInteger(w: BackWriter, value: Json | undefined): void {
  if (typeof value === "bigint") w.varint64(value);
  else w.varint(typeof value === "number" ? value : 0);
}
function writeTime(w: BackWriter, type: "time" | "microTime", value: Json | undefined): void {
  const at = typeof value === "string" ? parseTime(value, type) : undefined;
  if (at === undefined) return;
  w.varint(type === "time" ? 0 : at.nanoseconds);
  w.tag(2, VARINT);
  w.varint(at.seconds);
  w.tag(1, VARINT);
}
function writeIntOrString(w: BackWriter, value: Json | undefined): void {
  const text = typeof value === "string";
  writeScalar(w, 3, "string", text ? value : "");
  writeScalar(w, 2, "int32", text ? 0 : value);
  writeScalar(w, 1, "int32", text ? 1 : 0);
}

const MAGIC = Buffer.from("k8s\0", "latin1");

/** An object of a built-in kind in Kubernetes' frame: "k8s\0" and an Unknown that names its kind. Lists too. */
export function encodeProtobuf(object: KubeObject | JsonObject, kind: KindSchema): Bytes {
  const w = new BackWriter();
  w.raw(FRAME_TAIL);
  return writeFrame(w, object as JsonObject, kind, 0);
}

/** The fields after the object: an empty content encoding and an empty content type. */
const FRAME_TAIL = Uint8Array.of(3 * 8 + LENGTH, 0, 4 * 8 + LENGTH, 0);

/** Returns the bytes before and after a list's items, whose size is `itemsBytes`. `list` itself has no items; they follow its other fields. */
export const encodeListFrame = (list: KubeObject, kind: KindSchema, itemsBytes: number): readonly [head: Bytes, tail: Bytes] => [
  writeFrame(new BackWriter(), list as JsonObject, kind, itemsBytes),
  FRAME_TAIL,
];
/** Returns a function that encodes items as they appear within one list of this kind. No item may change while it is in use. */
export function createListItemEncoder(kind: KindSchema): (item: Json) => Bytes {
  const items = builtinRoot(kind).wire.find((one) => one.kind !== "inline" && one.field.name === "items");
  check(items !== undefined && items.kind !== "inline", "a list has items");
  const lastValues = new Map<BuiltinField, LastValue>();
  return (item) => {
    const w = new BackWriter(lastValues);
    writeField(w, items.field, [item]);
    return w.bytes();
  };
}

function builtinRoot({ root }: KindSchema): BuiltinSchema {
  check(root instanceof BuiltinSchema, "only built-in kinds have a protobuf form");
  return root;
}
/** `moreBytes` is the size of the part of the object's message that is sent separately. */
function writeFrame(w: BackWriter, object: JsonObject, kind: KindSchema, moreBytes: number): Bytes {
  const { group, version, kind: name } = kind.gvk;
  const before = w.length;
  writeMessage(w, builtinRoot(kind).wire, object);
  w.varint(w.length - before + moreBytes);
  w.tag(2, LENGTH);
  w.nested(1, () => {
    writeScalar(w, 2, "string", name);
    writeScalar(w, 1, "string", group === "" ? version : `${group}/${version}`);
  });
  w.raw(MAGIC);
  return w.bytes();
}

/** A watch event's message around an object that is already encoded; the stream puts its own length before it. */
export function encodeWatchEvent(type: string, object: Bytes): Bytes {
  const w = new BackWriter();
  w.nested(2, () => w.nested(1, () => w.raw(object)));
  writeScalar(w, 1, "string", type);
  return w.bytes();
}
