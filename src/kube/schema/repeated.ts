import { isObject, type Json, type JsonObject, setKey } from "../meta/index.ts";
import { ExactNumber } from "./parse.ts";

interface Entry {
  readonly key: string;
  readonly value: Json;
}
/** What Go's reader makes of an object of a built-in kind with repeated keys: it decodes each value into what the one before left. */
export function mergedFields(entries: readonly Entry[]): JsonObject {
  const fields: JsonObject = {};
  const seen = new Map<string, Json>();
  for (const { key, value } of entries) {
    const before = seen.get(key);
    const merged = before === undefined ? value : decodedInto(before, value);
    seen.set(key, merged);
    setKey(fields, key, merged);
  }
  return fields;
}
const isFields = (value: Json): value is JsonObject => isObject(value) && !((value as unknown) instanceof ExactNumber);
function decodedInto(before: Json, value: Json): Json {
  if (value === null) return isFields(before) || Array.isArray(before) ? null : before;
  if (isFields(before) && isFields(value))
    return mergedFields([before, value].flatMap((fields) => Object.entries(fields).map(([key, inner]) => ({ key, value: inner as Json }))));
  if (!Array.isArray(before) || !Array.isArray(value)) return value;
  return value.map((item, i) => (i < before.length ? decodedInto(before[i] as Json, item) : item));
}
