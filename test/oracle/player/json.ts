export type Json = null | boolean | number | string | readonly Json[] | JsonObject;
export interface JsonObject {
  readonly [key: string]: Json;
}

export const isList = (value: Json | undefined): value is readonly Json[] => Array.isArray(value);
export const isObject = (value: Json | undefined): value is JsonObject => typeof value === "object" && value !== null && !isList(value);

/** Undefined if the text is not JSON. */
export function parseJson(text: string): Json | undefined {
  try {
    return JSON.parse(text) as Json;
  } catch {
    return undefined;
  }
}

/** The layout of JSON in recordings. */
export const formatJson = (value: Json): string => JSON.stringify(value, undefined, 1);

/** Sorts an object's entries by key. Keys are unique, so the comparator needs no case for equality. */
export const sortedEntries = (value: JsonObject): readonly (readonly [string, Json])[] =>
  Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1));

/** The value at a path such as `items.0.metadata.uid`. */
export const valueAt = (value: Json | undefined, path: string): Json | undefined =>
  path.split(".").reduce((inner, key) => (inner as JsonObject | null | undefined)?.[key], value);
