// Writes src/kube/api/gen: a type for each built-in kind and for what its fields hold, and where quantities and times are, from the tables of kube/schema.
//   node scripts/generate-types.ts [--check]
import { readFileSync, writeFileSync } from "node:fs";
import { RESOURCES, UNSTORED } from "../src/kube/api/index.ts";
import { type GroupVersionKind, SERVED_RELEASES } from "../src/kube/meta/index.ts";
import { type FieldSchema, kindInRelease, kindSchema, type ObjectSchema, type ScalarType, type Schema } from "../src/kube/schema/index.ts";
import { alwaysDefaulted } from "./defaulted-fields.ts";

const OUT = "src/kube/api/gen";
/** Answered and taken by subresources. */
const OF_SUBRESOURCES: readonly GroupVersionKind[] = [
  { group: "autoscaling", version: "v1", kind: "Scale" },
  { group: "policy", version: "v1", kind: "Eviction" },
  { group: "authentication.k8s.io", version: "v1", kind: "TokenRequest" },
];
/** A union of more values than this says less than `string`. */
const UNION_MAX = 12;

const SCALARS: Readonly<Record<ScalarType, string>> = {
  string: "string",
  boolean: "boolean",
  int32: "number",
  int64: "number",
  double: "number",
  bytes: "string",
  time: "string",
  microTime: "string",
  duration: "string",
  quantity: "string",
  intOrString: "number | string",
};

const roots = [...Object.values(RESOURCES), ...Object.values(UNSTORED), ...OF_SUBRESOURCES].map((gvk) => {
  const kind = kindSchema(gvk);
  if (kind === undefined) throw new Error(`the tables have no ${gvk.group}/${gvk.version} ${gvk.kind}`);
  return kind;
});
const kinds: ReadonlySet<ObjectSchema> = new Set(roots.map((kind) => kind.root));

/** Types by name. Where groups share one, the first has it alone, and the others' group stands before theirs. */
const byName = new Map<string, ObjectSchema>();
const names = new Map<ObjectSchema, string>();
function nameOf(schema: ObjectSchema): string {
  const existing = names.get(schema);
  if (existing !== undefined) return existing;
  const [group = "", , plain = ""] = schema.name.split(".").slice(-3);
  const name = byName.has(plain) ? `${group.charAt(0).toUpperCase()}${group.slice(1)}${plain}` : plain;
  if (byName.has(name)) throw new Error(`two types would be called ${name}`);
  byName.set(name, schema);
  names.set(schema, name);
  return name;
}

const isNamed = (schema: Schema): schema is ObjectSchema => schema.kind === "object";
function typeOf(schema: Schema, field: FieldSchema): string {
  switch (schema.kind) {
    case "scalar": {
      const isUnion = schema.type === "string" && field.enum.length > 0 && field.enum.length <= UNION_MAX;
      return isUnion ? field.enum.map((value) => JSON.stringify(value)).join(" | ") : SCALARS[schema.type];
    }
    case "object":
      return kinds.has(schema) ? `Template<${nameOf(schema)}>` : nameOf(schema);
    case "map":
      return `Readonly<Record<string, ${typeOf(schema.values, field)}>>`;
    case "list": {
      const item = typeOf(schema.items, field);
      return `readonly ${item.includes(" | ") ? `(${item})` : item}[]`;
    }
    case "any":
      return "Json";
  }
}

/** Whether the zero of a field that is always printed is null. */
const hasNullZero = (field: FieldSchema): boolean =>
  !field.required &&
  (field.pointer || field.schema.kind !== "scalar" ? !isNamed(field.schema) || field.pointer : /time/i.test(field.schema.type));

function fieldText(field: FieldSchema, isDefaulted: boolean): string {
  const isThere = field.required || isDefaulted || !field.omitEmpty;
  const isNull = isThere && !isDefaulted && hasNullZero(field);
  const name = /^\w+$/.test(field.name) ? field.name : JSON.stringify(field.name);
  return `  readonly ${name}${isThere ? "" : "?"}: ${typeOf(field.schema, field)}${isNull ? " | null" : ""};`;
}

// A client may talk to either served release, so a field is required only if both fill it in.
const defaulted = alwaysDefaulted(SERVED_RELEASES.flatMap((release) => roots.map((kind) => kindInRelease(kind, release))));
function typeText(schema: ObjectSchema): string {
  const isKind = kinds.has(schema);
  const fields = [...schema.fields.values()].filter((f) => !isKind || !["apiVersion", "kind", "metadata"].includes(f.name));
  const lines = fields.map((field) => fieldText(field, defaulted.get(schema)?.has(field.name) === true));
  const head = `export interface ${nameOf(schema)}${isKind ? " extends ApiObject" : ""} {`;
  return lines.length === 0 ? `${head}}` : `${head}\n${lines.join("\n")}\n}`;
}

for (const root of kinds) nameOf(root);
const texts: string[] = [];
// Writing a type names the types of its fields, which are then written too.
for (const schema of byName.values()) texts.push(typeText(schema));

const scalarOf = (schema: Schema): ScalarType | undefined => {
  if (schema.kind === "map") return scalarOf(schema.values);
  if (schema.kind === "list") return scalarOf(schema.items);
  return schema.kind === "scalar" ? schema.type : undefined;
};
/** Field -> the types in which it has this scalar, also within a map or a list. The types themselves say only `string`. */
function ownersText(name: string, scalar: ScalarType): string {
  const owners = new Map<string, string[]>();
  for (const schema of byName.values())
    for (const field of schema.fields.values())
      if (scalarOf(field.schema) === scalar) owners.set(field.name, [...(owners.get(field.name) ?? []), `k.${nameOf(schema)}`]);
  const lines = [...owners].map(([field, types]) => `  readonly ${field}: ${types.join(" | ")};`).sort();
  return `export interface ${name} {\n${lines.join("\n")}\n}`;
}

const HEAD = "// Generated by scripts/generate-types.ts from the tables of kube/schema: do not edit.";
const owners = `${HEAD}
import type * as k from "./types.ts";

${ownersText("QuantityOwners", "quantity")}
${ownersText("TimeOwners", "time")}
`;
const types = `${HEAD}
import type { Json } from "../../meta/index.ts";
import type { ApiObject, Template } from "../object.ts";

${texts.join("\n")}
`;
for (const [name, text] of Object.entries({ types, owners })) {
  const file = `${OUT}/${name}.ts`;
  if (!process.argv.includes("--check")) writeFileSync(file, text);
  else if (readFileSync(file, "utf8") !== text) {
    console.error(`${file} is not what the tables of kube/schema make: npm run generate`);
    process.exitCode = 1;
  }
}
