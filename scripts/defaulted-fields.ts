import { isObject, type Json, type JsonObject, type KubeObject } from "../src/kube/meta/index.ts";
import { applyDefaults, type FieldSchema, type KindSchema, type ObjectSchema, type Schema } from "../src/kube/schema/index.ts";

/** Where a type stands in a kind: fields from the root on. */
type Path = readonly FieldSchema[];

const objectIn = (schema: Schema): ObjectSchema | undefined => {
  if (schema.kind === "object") return schema;
  if (schema.kind === "list") return objectIn(schema.items);
  return schema.kind === "map" ? objectIn(schema.values) : undefined;
};

/** Every type in a kind's fields, each at one place. */
function placesOf(kind: KindSchema): ReadonlyMap<ObjectSchema, Path> {
  const places = new Map<ObjectSchema, Path>([[kind.root, []]]);
  for (const [schema, path] of places)
    for (const field of schema.fields.values()) {
      const inner = objectIn(field.schema);
      if (inner !== undefined && field.name !== "metadata" && !places.has(inner)) places.set(inner, [...path, field]);
    }
  return places;
}

/** The value in the shape that a schema wants it in: a list or a map of one. */
function wrapped(schema: Schema, value: Json): Json {
  if (schema.kind === "list") return [wrapped(schema.items, value)];
  return schema.kind === "map" ? { key: wrapped(schema.values, value) } : value;
}
function unwrapped(schema: Schema, value: Json | undefined): Json | undefined {
  if (schema.kind === "list") return unwrapped(schema.items, (value as readonly Json[])[0]);
  return schema.kind === "map" ? unwrapped(schema.values, (value as JsonObject)["key"]) : value;
}

const SAMPLES: Readonly<Record<string, Json>> = {
  string: "x",
  boolean: true,
  int32: 1,
  int64: 1,
  double: 1,
  intOrString: 1,
  quantity: "1",
};
function samplesOf(field: FieldSchema, schema: Schema = field.schema): readonly Json[] {
  if (schema.kind === "list") return samplesOf(field, schema.items).map((value) => [value]);
  if (schema.kind === "map") return samplesOf(field, schema.values).map((value) => ({ key: value }));
  if (schema.kind !== "scalar") return [{}];
  return field.enum.length > 0 ? field.enum : [SAMPLES[schema.type] ?? "2026-01-01T00:00:00Z"];
}

/** Which fields the object at `path` has after defaulting; none if defaulting removes it. */
function fieldsAfter(kind: KindSchema, path: Path, object: JsonObject): ReadonlySet<string> {
  const root = path.reduceRight<Json>((inner, field) => ({ [field.name]: wrapped(field.schema, inner) }), object) as KubeObject;
  root.metadata = {};
  applyDefaults(kind, root);
  const step = (at: Json | undefined, field: FieldSchema): Json | undefined =>
    isObject(at) && at[field.name] !== undefined ? unwrapped(field.schema, at[field.name]) : undefined;
  const value = path.reduce(step, root as JsonObject);
  return new Set(isObject(value) ? Object.keys(value) : []);
}

/**
 * The fields of each type that defaulting fills in whatever else is set: it is tried on the empty object and on objects with each single
 * field, everywhere the type is used.
 */
export function alwaysDefaulted(kinds: readonly KindSchema[]): ReadonlyMap<ObjectSchema, ReadonlySet<string>> {
  const always = new Map<ObjectSchema, ReadonlySet<string>>();
  for (const kind of kinds)
    for (const [schema, path] of placesOf(kind)) {
      let filled = fieldsAfter(kind, path, {});
      for (const field of filled.size === 0 ? [] : schema.fields.values())
        for (const sample of samplesOf(field)) {
          const after = fieldsAfter(kind, path, { [field.name]: sample });
          filled = new Set([...filled].filter((name) => after.has(name)));
        }
      const elsewhere = always.get(schema);
      always.set(schema, elsewhere === undefined ? filled : new Set([...filled].filter((name) => elsewhere.has(name))));
    }
  return always;
}
