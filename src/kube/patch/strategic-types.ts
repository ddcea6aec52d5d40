import { isObject, type Json, type JsonObject } from "../meta/index.ts";
import type { ObjectSchema, ScalarType, Schema } from "../schema/index.ts";
import { goKind, goType } from "./go-text.ts";

const GO: Readonly<Partial<Record<ScalarType, string>>> = {
  string: "string",
  boolean: "bool",
  int32: "int32",
  int64: "int64",
  double: "float64",
};

/**
 * Returns an error for the first value whose type does not fit, with the text that a strategic merge uses; undefined if all fit. Types with
 * their own decoders are skipped: their errors are the same in every decoding.
 */
export function strategicMismatch(schema: Schema, value: Json, fit?: Json): string | undefined {
  if (value === null || value === fit) return undefined;
  switch (schema.kind) {
    case "scalar":
      return scalarMismatch(schema.type, value);
    case "list":
      if (!Array.isArray(value)) return `cannot restore slice from ${goKind(value)}`;
      return firstOf(value, (item) => strategicMismatch(schema.items, item));
    case "map":
      if (!isObject(value)) return `cannot restore map from ${goKind(value)}`;
      return firstOf(Object.values(value), (item) => strategicMismatch(schema.values, item));
    case "object":
      if (!isObject(value)) return `cannot restore struct from: ${goKind(value)}`;
      if (isFit(schema, value, fit)) return undefined;
      return firstOf([...schema.fields.values()], (f) => {
        const child = value[f.name];
        return child === undefined ? undefined : strategicMismatch(f.schema, child);
      });
    default:
      return undefined;
  }
}
/** Few of an object's fields are there: only when one of them is wrong, all are gone through in their order. */
function isFit({ fields }: ObjectSchema, value: JsonObject, fit: Json | undefined): boolean {
  const known = isObject(fit) ? fit : undefined;
  for (const name in value) {
    const field = value[name] === undefined ? undefined : fields.get(name);
    if (field !== undefined && strategicMismatch(field.schema, value[name] as Json, known?.[name]) !== undefined) return false;
  }
  return true;
}
function firstOf<T>(items: readonly T[], find: (item: T) => string | undefined): string | undefined {
  for (const item of items) {
    const found = find(item);
    if (found !== undefined) return found;
  }
  return undefined;
}
function scalarMismatch(type: ScalarType, value: Json): string | undefined {
  const wanted = GO[type];
  const given = goType(value);
  if (wanted === undefined || wanted === given) return undefined;
  const isNumber = given === "int64" || given === "float64";
  if (isNumber && (wanted === "float64" || (wanted.startsWith("int") && given === "int64"))) return undefined;
  const converts = isNumber && (wanted.startsWith("int") || (wanted === "string" && given === "int64"));
  return converts ? `cannot convert ${given} to ${wanted}` : `unrecognized type: ${wanted}`;
}
