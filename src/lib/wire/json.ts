import { JsonFaultError, JsonReader, type JsonShapes } from "../base/index.ts";

/** A JSON parser that loses nothing: numbers keep their digits, and a repeated key is reported instead of silently replaced. */
export type JsonValue = null | boolean | string | JsonNumber | readonly JsonValue[] | ReadonlyMap<string, JsonValue>;
export class JsonNumber {
  readonly digits: string;
  constructor(digits: string) {
    this.digits = digits;
  }
}

/** `offset` in characters. "syntax" and "end" are errors of the JSON text, "meaning" is an error in its content. */
export class JsonError extends Error {
  override readonly name = "JsonError";
  readonly kind: "syntax" | "end" | "meaning";
  readonly offset: number;
  constructor(kind: JsonError["kind"], offset: number, message: string) {
    super(message);
    this.kind = kind;
    this.offset = offset;
  }
}

/** Positions of an object's values in the text, for error messages; for a repeated key, that of the last one. */
const POSITIONS = new WeakMap<object, ReadonlyMap<string, number>>();
export const positionOf = (object: JsonValue, key: string): number =>
  (typeof object === "object" && object !== null ? POSITIONS.get(object)?.get(key) : undefined) ?? 0;

/** Objects with repeated keys. The code that reads such an object decides whether that is an error: in ignored fields it is not. */
const REPEATED = new WeakMap<object, Set<string>>();
export const isRepeated = (object: ReadonlyMap<string, JsonValue>, key: string): boolean => REPEATED.get(object)?.has(key) ?? false;
function noteRepeated(object: ReadonlyMap<string, JsonValue>, key: string): void {
  const keys = REPEATED.get(object);
  if (keys === undefined) REPEATED.set(object, new Set([key]));
  else keys.add(key);
}

/** 1-based, for error messages. */
export function lineAndColumn(text: string, offset: number): { readonly line: number; readonly column: number } {
  const before = text.slice(0, offset);
  return { line: before.split("\n").length, column: offset - before.lastIndexOf("\n") };
}

/** Deepest nesting that the recursive parser accepts. */
const DEPTH_MAX = 200;

/**
 * Parses a text of several values, separated by white space. Throws JsonError at an invalid one. Text after the last requested value is not
 * read.
 */
export function* jsonValues(text: string): Generator<JsonValue> {
  const reader = new JsonReader<JsonValue>(text, SHAPES, DEPTH_MAX);
  while (reader.peek() !== "") yield readValue(reader);
}
function readValue(reader: JsonReader<JsonValue>): JsonValue {
  try {
    return reader.value();
  } catch (error) {
    if (!(error instanceof JsonFaultError)) throw error;
    const { fault, offset, message } = error;
    if (fault.kind === "end") throw new JsonError("end", offset, "unexpected EOF");
    if (fault.kind === "depth") throw new JsonError("meaning", offset, `nested deeper than ${DEPTH_MAX}`);
    throw new JsonError("syntax", offset, message);
  }
}
const SHAPES: JsonShapes<JsonValue> = {
  number: (digits) => new JsonNumber(digits),
  list: (items) => items,
  object: (entries) => {
    const map = new Map<string, JsonValue>();
    for (const { key, value } of entries) {
      if (map.has(key)) noteRepeated(map, key);
      map.set(key, value);
    }
    POSITIONS.set(map, new Map(entries.map(({ key, at }) => [key, at])));
    return map;
  },
};
