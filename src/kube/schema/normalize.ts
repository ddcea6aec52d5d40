import {
  canonicalQuantity,
  canonicalTime,
  encodeJson,
  formatDuration,
  type Json,
  type JsonObject,
  parseDuration,
  QuantityError,
  setKey,
  timeError,
} from "../meta/index.ts";
import { canonicalBase64 } from "./base64.ts";
import { BuiltinField, BuiltinSchema, UnionSchema } from "./build.ts";
import { DecodeError } from "./errors.ts";
import { goTypeOf } from "./go-types.ts";
import { PROBLEMS_MAX } from "./limits.ts";
import { ExactNumber, type Parsed, type RepeatedKeys } from "./parse.ts";
import { mergedFields } from "./repeated.ts";
import type { ObjectSchema, ScalarType, Schema } from "./types.ts";
import { assemble, isLost, zeroOf } from "./zero.ts";

/** "ignore" collects no problems; the other two collect the same ones, and the caller decides how to report them. */
export type FieldValidation = "ignore" | "warn" | "strict";

/** An empty list or map that was given, where the object in its normal form has null. */
export interface Emptied {
  readonly path: readonly (string | number)[];
  readonly value: Json;
}

/** The state of one decoding: its position and the problems so far. */
export class Decoding {
  /** From the root: a field, a key of a map, an index. */
  readonly path: (BuiltinField | string | number)[] = [];
  /** Texts of strict decoding: at most PROBLEMS_MAX, each once, in the order of the document. */
  readonly problems = new Set<string>();
  readonly emptied: Emptied[] = [];
  /** The first value of a wrong type. Decoding continues after it, because a later error may take precedence. */
  error: string | undefined;
  readonly repeated: RepeatedKeys;
  readonly normal: ReadonlySet<Json> | undefined;
  readonly keepsNulls: boolean;
  strict: boolean;
  constructor(options: {
    readonly repeated: RepeatedKeys;
    readonly fieldValidation: FieldValidation;
    readonly normal?: ReadonlySet<Json> | undefined;
    readonly keepsNulls?: boolean;
  }) {
    this.keepsNulls = options.keepsNulls === true;
    this.normal = options.normal;
    this.repeated = options.repeated;
    this.strict = options.fieldValidation !== "ignore";
  }

  problem(what: "unknown" | "duplicate", key: string): void {
    if (!this.strict || this.problems.size >= PROBLEMS_MAX) return;
    this.problems.add(`${what} field ${JSON.stringify(`${this.#text()}${key}`)}`);
  }
  noteEmptied(value: Json): void {
    this.emptied.push({ path: this.path.map((part) => (part instanceof BuiltinField ? part.name : part)), value });
  }
  #text(): string {
    let text = "";
    for (const part of this.path) text += typeof part === "number" ? `[${part}]` : `${text === "" ? "" : "."}${nameOf(part)}`;
    return text === "" ? "" : `${text}.`;
  }

  /** A value of the wrong type, in Go's words. */
  mismatch(value: string, type: string): string {
    const fields = this.path.filter((p) => p instanceof BuiltinField);
    const last = fields.at(-1);
    if (last === undefined) return `json: cannot unmarshal ${value} into Go value of type ${type}`;
    const path = fields.flatMap((f) => [...f.inlinedIn, f.name]).join(".");
    return `json: cannot unmarshal ${value} into Go struct field ${last.owner}.${path} of type ${type}`;
  }
  wrongNumber({ digits }: ExactNumber): undefined {
    this.error ??= this.mismatch(`number ${digits}`, "float64");
  }
  wrong(value: Parsed, schema: Schema): undefined {
    this.error ??= this.mismatch(wordOf(value), goTypeOf(schema, this.path.findLast((p) => p instanceof BuiltinField)?.name));
  }
}
const nameOf = (part: BuiltinField | string): string => (typeof part === "string" ? part : part.name);

/** Go's word for a JSON value. */
export function wordOf(value: Parsed): string {
  if (value instanceof ExactNumber || typeof value === "number" || typeof value === "bigint") return "number";
  if (typeof value === "boolean") return "bool";
  return Array.isArray(value) ? "array" : typeof value;
}

/** The value in its normal form; undefined: nothing (a wrong type, already noted). Never changes what it is given. */
export function normalize(schema: Schema, value: Parsed, at: Decoding): Json | undefined {
  switch (schema.kind) {
    case "scalar":
      return normalizeScalar(schema.type, schema, value, at);
    case "object":
      return isPlainObject(value) ? normalizeObject(schema, value, at) : at.wrong(value, schema);
    case "map":
      return isPlainObject(value) ? normalizeMap(schema.values, value, at) : at.wrong(value, schema);
    case "list":
      return Array.isArray(value) ? normalizeList(schema.items, value, at) : at.wrong(value, schema);
    default:
      return schema instanceof UnionSchema ? normalizeUnion(schema, value, at) : withoutExact(value);
  }
}

const isPlainObject = (value: Parsed): value is JsonObject =>
  typeof value === "object" && value !== null && !Array.isArray(value) && !(value instanceof ExactNumber);

function normalizeObject(schema: ObjectSchema, input: JsonObject, at: Decoding): JsonObject {
  if (!(schema instanceof BuiltinSchema)) return withoutExact(input) as JsonObject;
  const values: (Json | undefined)[] = new Array(schema.list.length);
  const repeated = at.repeated.size > 0 ? at.repeated.get(input) : undefined;
  const seen = repeated === undefined ? undefined : new Set<string>();
  const given = repeated === undefined ? input : mergedFields(repeated);
  for (const key of repeated?.map((entry) => entry.key) ?? Object.keys(input)) {
    const field = schema.fields.get(key);
    if (field === undefined) {
      at.problem("unknown", key);
      continue;
    }
    if (seen?.has(key) === true) at.problem("duplicate", key);
    seen?.add(key);
    const value = given[key];
    if (value === null || value === undefined) continue;
    if (at.normal?.has(value) === true) {
      values[field.position] = value;
      continue;
    }
    at.path.push(field);
    const normal = normalize(field.schema, value, at);
    if (normal !== undefined && isLost(field, normal)) at.noteEmptied(normal);
    values[field.position] = normal;
    at.path.pop();
  }
  return assemble(schema, values);
}

function normalizeMap(values: Schema, input: JsonObject, at: Decoding): JsonObject {
  const map: JsonObject = {};
  const repeated = at.repeated.size > 0 ? at.repeated.get(input) : undefined;
  const seen = repeated === undefined ? undefined : new Set<string>();
  for (const key of repeated?.map((entry) => entry.key) ?? Object.keys(input)) {
    if (seen?.has(key) === true) at.problem("duplicate", key);
    seen?.add(key);
    const value = input[key] as Json;
    at.path.push(key);
    const normal = value === null ? undefined : normalize(values, value, at);
    at.path.pop();
    // An empty list in a message of its own is nil once it is stored.
    const isNil = normal === undefined || (values.kind === "list" && Array.isArray(normal) && normal.length === 0);
    setKey(map, key, isNil ? zeroInMap(values) : normal);
  }
  return map;
}

/** Bytes that are nil are none once they were stored. */
const zeroInMap = (values: Schema): Json => (values.kind === "scalar" && values.type === "bytes" ? "" : zeroOf(values));

function normalizeList(items: Schema, input: readonly Json[], at: Decoding): Json[] {
  const list: Json[] = new Array(input.length);
  for (let i = 0; i < input.length; i++) {
    const value = input[i] as Json;
    at.path.push(i);
    list[i] = (value === null ? undefined : normalize(items, value, at)) ?? zeroOf(items);
    at.path.pop();
  }
  return list;
}

/** Types with their own Go decoder (quantities, times) end the decoding at once; for built-in types it continues. */
const refuse = (message: string): DecodeError => new DecodeError("type", message);

function normalizeScalar(type: ScalarType, schema: Schema, value: Parsed, at: Decoding): Json | undefined {
  switch (type) {
    case "string":
      return typeof value === "string" ? value : at.wrong(value, schema);
    case "boolean":
      return typeof value === "boolean" ? value : at.wrong(value, schema);
    case "int32":
    case "int64":
      return normalizeInteger(type, value, at);
    case "double":
      if (value instanceof ExactNumber) return Number.isFinite(Number(value.digits)) ? Number(value.digits) : at.wrongNumber(value);
      return typeof value === "number" ? value : typeof value === "bigint" ? Number(value) : at.wrong(value, schema);
    case "bytes":
      return typeof value === "string" ? normalizeBytes(value, at) : at.wrong(value, schema);
    case "time":
    case "microTime":
      return normalizeTime(type, value, at);
    case "duration":
      return normalizeDuration(value, at);
    case "quantity":
      return normalizeQuantity(value);
    default:
      if (typeof value === "string") return value;
      return normalizeInteger("int32", value, at, refuse);
  }
}

const INT32_MAX = 2 ** 31;
function normalizeInteger(
  type: "int32" | "int64",
  value: Parsed,
  at: Decoding,
  raise?: (message: string) => DecodeError,
): Json | undefined {
  if (typeof value === "number" && Number.isInteger(value) && (type === "int64" || (value >= -INT32_MAX && value < INT32_MAX)))
    return value;
  if (typeof value === "bigint" && type === "int64") return Number.isSafeInteger(Number(value)) ? Number(value) : value;
  const word = wordOf(value);
  const digits = value instanceof ExactNumber ? value.digits : String(value);
  const message = at.mismatch(word === "number" ? `number ${digits}` : word, type);
  if (raise !== undefined) throw raise(message);
  at.error ??= message;
  return undefined;
}

function normalizeBytes(value: string, at: Decoding): Json | undefined {
  const canonical = canonicalBase64(value);
  if (typeof canonical === "number") at.error ??= `illegal base64 data at input byte ${canonical}`;
  return typeof canonical === "number" ? undefined : canonical;
}

function normalizeTime(type: "time" | "microTime", value: Parsed, at: Decoding): Json {
  if (typeof value !== "string") throw refuse(at.mismatch(wordOf(value), "string"));
  const canonical = canonicalTime(value, type);
  if (canonical === undefined) throw refuse(timeError(value, type));
  return canonical;
}

function normalizeDuration(value: Parsed, at: Decoding): Json {
  if (typeof value !== "string") throw refuse(at.mismatch(wordOf(value), "string"));
  const nanoseconds = parseDuration(value);
  if (nanoseconds === undefined) throw refuse(`time: invalid duration ${JSON.stringify(value)}`);
  return formatDuration(nanoseconds);
}

function normalizeQuantity(value: Parsed): Json {
  try {
    if (typeof value === "string") return canonicalQuantity(value.trim());
    if (value instanceof ExactNumber) return canonicalQuantity(value.digits);
    return canonicalQuantity(typeof value === "number" || typeof value === "bigint" ? String(value) : encodeJson(value));
  } catch (error) {
    if (error instanceof QuantityError) throw refuse(error.message);
    throw error;
  }
}

/** Kubernetes decodes the contents with Go's standard library, which has no strict mode. */
function normalizeUnion(schema: UnionSchema, value: Parsed, at: Decoding): Json | undefined {
  const strict = at.strict;
  at.strict = false;
  try {
    if (schema.or === "boolean") {
      if (typeof value === "boolean") return value;
      if (!isPlainObject(value)) throw refuse("boolean or JSON schema expected");
      return normalize(schema.schema, value, at);
    }
    if (isPlainObject(value)) return normalize(schema.schema, value, at);
    if (value === null) return undefined;
    // For any other value Kubernetes has a union with neither side set.
    if (!Array.isArray(value) || value.length === 0) return schema.or === "schemas" ? [] : undefined;
    return normalizeList(schema.or === "strings" ? STRINGS : schema.schema, value, at);
  } finally {
    at.strict = strict;
  }
}
const STRINGS: Schema = { kind: "scalar", type: "string" };

/** Untyped values: numbers as numbers. Rebuilt only where an exact number stands inside. */
export function withoutExact(value: Parsed): Json {
  if (value instanceof ExactNumber) return finite(value);
  if (typeof value !== "object" || value === null || !holdsExact(value)) return value;
  if (Array.isArray(value)) return value.map(withoutExact);
  const copy: JsonObject = {};
  for (const key of Object.keys(value)) setKey(copy, key, withoutExact(value[key] as Json));
  return copy;
}
/** JSON has no infinity: it would be stored as null. */
function finite({ digits }: ExactNumber): number {
  const number = Number(digits);
  if (Number.isFinite(number)) return number;
  throw refuse(`json: cannot unmarshal number ${digits} into Go value of type float64`);
}
function holdsExact(value: Parsed): boolean {
  if (typeof value !== "object" || value === null) return false;
  if (value instanceof ExactNumber) return true;
  if (Array.isArray(value)) return value.some(holdsExact);
  for (const key in value) if (holdsExact(value[key] as Json)) return true;
  return false;
}
