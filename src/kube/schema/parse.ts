import { type JsonEntry, JsonFaultError, JsonReader } from "../../lib/base/index.ts";
import { type Json, type JsonObject, setKey } from "../meta/index.ts";
import { DecodeError } from "./errors.ts";
import { NESTING_MAX } from "./limits.ts";

/** A number whose spelling matters: "1.0", "1e3", more than 64 bits, or more than a number can hold. Only an exact parse returns it. */
export class ExactNumber {
  readonly digits: string;
  constructor(digits: string) {
    this.digits = digits;
  }
}
export type Parsed = Json | ExactNumber;
/** For each object with a repeated key: all its entries in the order of the text. The object holds the last value of each key. */
export type RepeatedKeys = ReadonlyMap<object, readonly { readonly key: string; readonly value: Json }[]>;
export interface ParsedText {
  /** May contain ExactNumber values, which decoding by a schema handles. */
  readonly value: Json;
  readonly repeated: RepeatedKeys;
}
export const NO_REPEATED_KEYS: RepeatedKeys = new Map();

/** Every key of a text has a closing quote and a colon behind it. Some other things too, so this counts too many, never too few. */
const KEYS = /(?<!\\)"\s*:/g;
/** Where JSON.parse would lose digits: 16 and more, an exponent, zeros at the end of a fraction. */
const LOSSY = /[[:,]\s*-?(?:\d{16}|\d+(?:\.\d+)?[eE]|\d+\.\d*0[\s,\]}])/;

/** Half of a pair is no character: Go's reader puts a replacement there. */
const SURROGATE = /\\u[dD][89a-fA-F]/;

/**
 * Parses JSON without losing anything. JSON.parse is several times faster than our own parser, but drops repeated keys and rounds large
 * integers. So it parses first, and only a text that may contain such things is parsed a second time.
 */
export function parseJsonText(text: string): ParsedText {
  let value: Json;
  try {
    value = JSON.parse(text) as Json;
  } catch {
    return exactly(text);
  }
  if (SURROGATE.test(text)) return exactly(text);
  if (LOSSY.test(text) || text.includes('\\\\"')) return exactly(text);
  const keys = countKeys(value);
  KEYS.lastIndex = 0;
  let found = 0;
  while (KEYS.test(text)) found++;
  return found === keys ? { value, repeated: NO_REPEATED_KEYS } : exactly(text);
}

/** Keys of all objects; refuses what is nested too deeply. */
function countKeys(value: Json): number {
  let count = 0;
  let level: Json[] = [value];
  for (let depth = 0; level.length > 0; depth++) {
    if (depth > NESTING_MAX) throw new DecodeError("syntax", "exceeded max depth");
    const next: Json[] = [];
    for (const v of level) {
      if (Array.isArray(v)) {
        for (const item of v) if (typeof item === "object" && item !== null) next.push(item);
      } else
        for (const key in v as JsonObject) {
          count++;
          const item = (v as JsonObject)[key];
          if (typeof item === "object" && item !== null) next.push(item);
        }
    }
    level = next;
  }
  return count;
}

function exactly(text: string): ParsedText {
  const repeated = new Map<object, readonly { readonly key: string; readonly value: Json }[]>();
  const reader = new JsonReader<Parsed>(
    text,
    {
      number: exactNumber,
      list: (items) => items as Json,
      object: (entries) => {
        const object: JsonObject = {};
        for (const { key, value } of entries) setKey(object, key, value as Json);
        if (Object.keys(object).length < entries.length) repeated.set(object, entries as readonly JsonEntry<Json>[]);
        return object;
      },
    },
    NESTING_MAX,
  );
  try {
    const value = reader.value();
    reader.end();
    return { value: value as Json, repeated };
  } catch (error) {
    if (!(error instanceof JsonFaultError)) throw error;
    const { fault, message } = error;
    throw new DecodeError("syntax", fault.kind === "character" ? message : FAULTS[fault.kind]);
  }
}
const FAULTS = { end: "unexpected end of JSON input", depth: "exceeded max depth" } as const;

/** Forms that a number loses: an exponent, and zeros at the end of a fraction. */
const isWrittenApart = (digits: string): boolean => /[eE]/.test(digits) || (digits.includes(".") && digits.endsWith("0"));
/** Length of the longest number that fits 64 bits, its sign included. */
const INT64_CHARACTERS_MAX = 20;

function exactNumber(digits: string): Parsed {
  if (isWrittenApart(digits)) return new ExactNumber(digits);
  const value = Number(digits);
  if (!Number.isFinite(value)) return new ExactNumber(digits);
  if (!Number.isInteger(value) || Number.isSafeInteger(value)) return value;
  if (digits.length > INT64_CHARACTERS_MAX) return new ExactNumber(digits);
  const whole = BigInt(digits);
  return BigInt.asIntN(64, whole) === whole ? whole : new ExactNumber(digits);
}
