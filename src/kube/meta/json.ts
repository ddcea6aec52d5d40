export { encodeJson, parseJson } from "../../lib/base/index.ts";

/**
 * JSON values of objects. Integers beyond 2^53 are bigint, so that a 64-bit field is never rounded. Values from a cache are shared: copy
 * before you change one. Keys are own properties, even "__proto__".
 */
export type Json = null | boolean | number | bigint | string | Json[] | JsonObject;
export type JsonObject = { [key: string]: Json };

export const isObject = (value: Json | undefined): value is JsonObject =>
  typeof value === "object" && value !== null && !Array.isArray(value);

/** Assignment to "__proto__" would set the prototype and lose the key. */
export function setKey(object: JsonObject, key: string, value: Json): void {
  if (key === "__proto__") Object.defineProperty(object, key, { value, writable: true, enumerable: true, configurable: true });
  else object[key] = value;
}

/** A shallow copy to which fields can be added cheaply: adding one to the result of `{ ...object }` takes a microsecond. */
export function copyFields<T extends object>(object: T): T {
  const copy: JsonObject = {};
  for (const key in object) setKey(copy, key, (object as JsonObject)[key] as Json);
  return copy as T;
}

export function copyJson<T extends Json>(value: T): T {
  return (typeof value === "object" && value !== null ? copyOf(value) : value) as T;
}
function copyOf(value: Json[] | JsonObject): Json {
  if (Array.isArray(value)) return value.map(copyJson);
  const prototype = Object.getPrototypeOf(value);
  // Numbers that keep their digits (kube/schema) are immutable objects of a class.
  if (prototype !== Object.prototype && prototype !== null) return value;
  const copy: JsonObject = {};
  for (const key in value) {
    const inner = value[key] as Json;
    setKey(copy, key, typeof inner === "object" && inner !== null ? copyOf(inner) : inner);
  }
  return copy;
}

/** Deeper than this a value is read from its text, which has its own limit. */
const COPY_DEPTH_MAX = 64;
/** Returns a copy equal to the parsed JSON of the value, without writing the JSON. undefined: the value must go through its text. */
export function asRead(value: unknown): Json | undefined {
  return asReadAt(value, 0);
}
function asReadAt(value: unknown, depth: number): Json | undefined {
  if (typeof value === "string" || typeof value === "boolean" || value === null) return value;
  // A fraction may be written with an exponent, and -0 without its sign.
  if (typeof value === "number") return Number.isSafeInteger(value) && !Object.is(value, -0) ? value : undefined;
  if (typeof value !== "object" || depth > COPY_DEPTH_MAX) return undefined;
  if (Array.isArray(value)) return listAsRead(value, depth);
  const prototype = Object.getPrototypeOf(value);
  if (prototype !== Object.prototype && prototype !== null) return undefined;
  const copy: JsonObject = {};
  for (const key in value) {
    const given = (value as { readonly [key: string]: unknown })[key];
    if (given === undefined) continue;
    const inner = asReadAt(given, depth + 1);
    if (inner === undefined) return undefined;
    setKey(copy, key, inner);
  }
  return copy;
}
function listAsRead(list: readonly unknown[], depth: number): Json[] | undefined {
  const copy: Json[] = [];
  for (const item of list) {
    const inner = asReadAt(item, depth + 1);
    if (inner === undefined) return undefined;
    copy.push(inner);
  }
  return copy;
}

/** Deep equality as Kubernetes' semantic one: keys in any order; a number and a bigint of equal value are equal. */
export function equalJson(a: Json | undefined, b: Json | undefined): boolean {
  if (a === b) return true;
  if (typeof a === "bigint" || typeof b === "bigint") return isNumeric(a) && isNumeric(b) && String(a) === String(b);
  if (typeof a !== "object" || typeof b !== "object" || a === null || b === null) return false;
  if (Array.isArray(a) || Array.isArray(b)) return Array.isArray(a) && Array.isArray(b) && equalLists(a, b);
  const keys = Object.keys(a);
  if (keys.length !== Object.keys(b).length) return false;
  return keys.every((key) => Object.hasOwn(b, key) && equalJson(a[key], b[key]));
}
const equalLists = (a: readonly Json[], b: readonly Json[]): boolean =>
  a.length === b.length && a.every((value, i) => equalJson(value, b[i]));
const isNumeric = (value: Json | undefined): boolean => typeof value === "number" || typeof value === "bigint";
