import { asBuffer } from "../base/index.ts";
import { JSON_ENUMS, JSON_MESSAGES, type JsonField } from "./gen/json.ts";
import { isRepeated, JsonError, JsonNumber, type JsonValue, positionOf } from "./json.ts";

/**
 * Protobuf's JSON as in etcd's gateway: names as in proto/ (their camel-case forms are accepted too), 64-bit numbers as strings, bytes as
 * base64, zero fields left out, unknown fields and enum names ignored.
 */

type Message = Record<string, unknown>;

const fieldsOf = (type: string): readonly JsonField[] => JSON_MESSAGES[type] ?? [];
const BY_NAME = new Map<string, ReadonlyMap<string, JsonField>>();
function namesOf(type: string): ReadonlyMap<string, JsonField> {
  let names = BY_NAME.get(type);
  if (names === undefined) {
    names = new Map(fieldsOf(type).flatMap((f) => [[f[0], f] as const, [camelJson(f[0]), f] as const]));
    BY_NAME.set(type, names);
  }
  return names;
}
/** protojson's rule for a field's camel-case name. */
const camelJson = (name: string): string => name.replace(/_([a-z0-9])/g, (_, c: string) => c.toUpperCase());

/** Converts JSON to the codec's message; throws JsonError for a wrong type, a repeated field, or two members of a oneof. */
export function messageFromJson(type: string, value: JsonValue, offset = 0): Message {
  if (!isMessage(value)) throw new JsonError("meaning", offset, `unexpected token where a message ${type} is expected`);
  const message: Message = {};
  const given = new Set<string>();
  const names = namesOf(type);
  for (const [name, item] of value) {
    const field = names.get(name);
    if (field === undefined) continue;
    const [protoName, key, kind, repeated, oneof] = field;
    const at: Place = { name, offset: positionOf(value, name) };
    if (given.has(protoName) || isRepeated(value, name)) throw new JsonError("meaning", at.offset, `duplicate field "${name}"`);
    given.add(protoName);
    if (item === null) continue;
    if (oneof !== "" && given.has(`oneof ${oneof}`))
      throw new JsonError("meaning", at.offset, `error parsing "${name}", oneof ${type}.${oneof} is already set`);
    if (oneof !== "") given.add(`oneof ${oneof}`);
    if (repeated) message[key] = listFrom(kind, item, at);
    else {
      const read = scalarFrom(kind, item, at);
      if (read !== undefined) message[key] = read;
    }
  }
  return message;
}

const isMessage = (value: JsonValue): value is ReadonlyMap<string, JsonValue> => value instanceof Map;

interface Place {
  readonly name: string;
  readonly offset: number;
}

function listFrom(kind: string, item: JsonValue, at: Place): unknown[] {
  if (!Array.isArray(item)) throw wrong(at);
  return (item as readonly JsonValue[]).map((x) => scalarFrom(kind, x, at)).filter((x) => x !== undefined);
}

const wrong = (at: Place): JsonError => new JsonError("meaning", at.offset, `invalid value for field ${at.name}`);

function scalarFrom(kind: string, item: JsonValue, at: Place): unknown {
  const [base, type] = kind.split(":") as [string, string | undefined];
  switch (base) {
    case "message":
      return messageFromJson(type ?? "", item, at.offset);
    case "enum":
      return enumFrom(type ?? "", item, at);
    case "bytes":
      if (typeof item !== "string") throw wrong(at);
      return base64(item, at);
    case "string":
      if (typeof item !== "string") throw wrong(at);
      return item;
    case "bool":
      if (typeof item !== "boolean") throw wrong(at);
      return item;
    case "id":
      return integer(item, at, type === "unsigned" ? UINT64 : INT64);
    case "wide":
      return safe(integer(item, at, type === "unsigned" ? UINT64 : INT64));
    default:
      return Number(integer(item, at, UINT32));
  }
}

/** Unknown names are ignored, unknown numbers kept. */
function enumFrom(type: string, item: JsonValue, at: Place): number | undefined {
  if (item instanceof JsonNumber) return Number(integer(item, at, INT32));
  if (typeof item !== "string") throw wrong(at);
  const number = (JSON_ENUMS[type] ?? []).indexOf(item);
  return number < 0 ? undefined : number;
}

/** Decodes either base64 alphabet, with complete padding or none; line ends are ignored. */
function base64(text: string, at: Place): Uint8Array {
  const digits = text.replace(/[\r\n]/g, "");
  const alphabet = /[-_]/.test(digits) ? /^[\w-]*={0,2}$/ : /^[A-Za-z0-9+/]*={0,2}$/;
  const isWhole = text.length % 4 === 0 ? digits.length % 4 === 0 : !digits.endsWith("=") && digits.length % 4 !== 1;
  if (!alphabet.test(digits) || !isWhole) throw wrong(at);
  return Buffer.from(digits, "base64");
}

interface Bounds {
  readonly min: bigint;
  /** Exclusive upper bound. */
  readonly end: bigint;
}
const INT32: Bounds = { min: -(1n << 31n), end: 1n << 31n };
const UINT32: Bounds = { min: 0n, end: 1n << 32n };
const INT64: Bounds = { min: -(1n << 63n), end: 1n << 63n };
const UINT64: Bounds = { min: 0n, end: 1n << 64n };

/** Parses an integer, as a number or in quotes; 1.0 and 1e3 are valid too. */
function integer(item: JsonValue, at: Place, { min, end }: Bounds): bigint {
  const text = item instanceof JsonNumber ? item.digits : typeof item === "string" ? item : undefined;
  const match = text === undefined ? null : /^(-?)(\d+)(?:\.(\d+))?(?:[eE]([+-]?\d{1,3}))?$/.exec(text);
  if (!match) throw wrong(at);
  const [, sign, whole = "", fraction = "", exponent = "0"] = match;
  const digits = `${whole}${fraction}`;
  const shift = Number(exponent) - fraction.length;
  const scaled = shift >= 0 ? digits + "0".repeat(shift) : digits;
  const value = BigInt(scaled) / (shift < 0 ? 10n ** BigInt(-shift) : 1n);
  if (shift < 0 && BigInt(scaled) % 10n ** BigInt(-shift) !== 0n) throw wrong(at);
  const signed = sign === "-" ? -value : value;
  if (signed < min || signed >= end) throw wrong(at);
  return signed;
}
/** Clamps values beyond 2^53, because the wire format has no infinity. */
const safe = (n: bigint): number => Math.max(-Number.MAX_SAFE_INTEGER, Math.min(Number.MAX_SAFE_INTEGER, Number(n)));

/** Converts a decoded message to the gateway's JSON; fields in the order of proto/. */
export function messageToJson(type: string, message: object): string {
  const parts: string[] = [];
  for (const [name, key, kind, repeated, oneof] of fieldsOf(type)) {
    const value = (message as Message)[key];
    if (value === undefined) continue;
    if (repeated) {
      const items = value as readonly unknown[];
      if (items.length > 0) parts.push(`"${name}":[${withCommas(items.map((x) => scalarTo(kind, x)))}]`);
    } else if (oneof !== "" || !isZero(value)) parts.push(`"${name}":${scalarTo(kind, value)}`);
  }
  return `{${withCommas(parts)}}`;
}

/** Concatenation copies nothing until the whole string is used, while `join` would copy a large value at each level of nesting. */
const withCommas = (parts: readonly string[]): string => parts.reduce((all, part, i) => (i === 0 ? part : `${all},${part}`), "");

const isZero = (value: unknown): boolean =>
  value === 0 || value === 0n || value === "" || value === false || (value instanceof Uint8Array && value.length === 0);

function scalarTo(kind: string, value: unknown): string {
  const [base, type = ""] = kind.split(":");
  switch (base) {
    case "message":
      return messageToJson(type, value as object);
    case "enum":
      return JSON.stringify(JSON_ENUMS[type]?.[value as number] ?? value);
    case "bytes":
      return `"${asBuffer(value as Uint8Array).toString("base64")}"`;
    case "id":
    case "wide":
      return `"${String(value)}"`;
    default:
      return JSON.stringify(value);
  }
}
