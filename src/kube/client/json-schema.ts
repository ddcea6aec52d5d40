import { isRecord } from "../../lib/base/index.ts";

// Converts the JSON Schema that a library such as Zod writes into the structural schema of a CRD.

/** The part of Standard JSON Schema (standardschema.dev) that is used here. */
export interface StandardJsonSchema<Output = unknown> {
  readonly "~standard": {
    readonly types?: { readonly output: Output } | undefined;
    readonly jsonSchema: Readonly<Record<"input" | "output", (options: { readonly target: "draft-2020-12" }) => Record<string, unknown>>>;
  };
}

export type Schema = Readonly<Record<string, unknown>>;

/** A CRD has these keywords with the same meaning. */
const SHARED_KEYWORDS = new Set(
  "type title description default enum format required minimum maximum minLength maxLength minItems maxItems minProperties maxProperties".split(
    " ",
  ),
);
/** These keywords constrain no value. */
const ANNOTATIONS = new Set(
  "$schema $id id $comment $defs examples deprecated readOnly writeOnly contentEncoding contentMediaType".split(" "),
);
/** Kubernetes uses Go's regular expressions, which have no lookarounds, no backreferences and no \u escapes. */
const NOT_IN_GO = ["(?=", "(?!", "(?<=", "(?<!", "\\k<", "\\u", ...[..."123456789"].map((digit) => `\\${digit}`)];
const SCALAR_TYPES: readonly unknown[] = ["string", "integer", "number", "boolean"];
const ANY_VALUE = { "x-kubernetes-preserve-unknown-fields": true };

interface Position {
  /** Names the field in messages, such as `spec.ports[]`. */
  readonly path: string;
  readonly definitions: Schema;
  /** The references that lead here. */
  readonly references: readonly unknown[];
}

const asSchema = (value: unknown): Schema => (isRecord(value) ? value : {});

function refuse({ path }: Position, what: string): never {
  throw new TypeError(`defineResource: ${path} uses ${what}, which a CRD cannot express`);
}

function convertReference({ $ref, ...rest }: Schema, at: Position): Schema {
  if ($ref === "#" || at.references.includes($ref)) refuse(at, "recursion");
  const target = at.definitions[String($ref).replace("#/$defs/", "")] ?? refuse(at, `the reference ${String($ref)}`);
  return convert({ ...asSchema(target), ...rest }, { ...at, references: [...at.references, $ref] });
}

/** A CRD has three kinds of unions: with null, of constants of one type, and of an integer and a string. */
function convertUnion(alternatives: readonly Schema[], rest: Schema, at: Position): Schema {
  const others = alternatives.filter(({ type }) => type !== "null");
  if (others.length < alternatives.length) {
    const converted = convertUnion(others, rest, at);
    // Kubernetes checks null against an enumeration too, and it matches no value.
    return "enum" in converted ? refuse(at, "an enumeration that may be null") : { ...converted, nullable: true };
  }
  if (others.length === 1) return convert({ ...others[0], ...rest }, at);
  const converted = others.map((alternative) => convert(alternative, at));
  const types = [...new Set(converted.map(({ type }) => type))].sort();
  if (types.length === 1 && converted.every((schema) => "enum" in schema))
    return convert({ ...rest, type: types[0], enum: converted.flatMap((schema) => schema["enum"]) }, at);
  if (converted.length !== 2 || types.join() !== "integer,string" || converted.some((schema) => "enum" in schema)) refuse(at, "a union");
  return convert({ ...converted[0], ...converted[1], ...rest, type: undefined, "x-kubernetes-int-or-string": true }, at);
}

type Conversion = (value: unknown, schema: Schema, at: Position) => Schema;
const CONVERSIONS: Readonly<Record<string, Conversion>> = {
  // Kubernetes rounds the factor down when it checks a whole number.
  multipleOf: (value, _, at) => (Number.isInteger(value) ? { multipleOf: value } : refuse(at, "a fraction in multipleOf")),
  const: (value) => ({ enum: [value] }),
  exclusiveMinimum: (value, { minimum }) => (Number(minimum) > Number(value) ? {} : { minimum: value, exclusiveMinimum: true }),
  exclusiveMaximum: (value, { maximum }) => (Number(maximum) < Number(value) ? {} : { maximum: value, exclusiveMaximum: true }),
  pattern: (value, _, at) =>
    NOT_IN_GO.some((text) => String(value).replaceAll("\\\\", "").includes(text))
      ? refuse(at, "a pattern with a lookaround, a backreference or a \\u escape")
      : { pattern: value },
  items: (value, _, at) => ({ items: convert(asSchema(value), { ...at, path: `${at.path}[]` }) }),
  uniqueItems: (value, { items }, at) => {
    if (value !== true) return {};
    return SCALAR_TYPES.includes(asSchema(items)["type"]) ? { "x-kubernetes-list-type": "set" } : refuse(at, "uniqueItems for objects");
  },
  properties: (value, _, at) => {
    const fields = Object.entries(asSchema(value));
    const converted = fields.map(([name, field]) => [name, convert(asSchema(field), { ...at, path: `${at.path}.${name}` })]);
    return fields.length === 0 ? {} : { properties: Object.fromEntries(converted) };
  },
  additionalProperties: (value, { properties }, at) => {
    // The server drops or refuses unknown fields by default.
    if (value === false) return {};
    if (Object.keys(asSchema(value)).length === 0) return ANY_VALUE;
    if (Object.keys(asSchema(properties)).length > 0) refuse(at, "both named fields and additionalProperties");
    return { additionalProperties: convert(asSchema(value), { ...at, path: `${at.path}.*` }) };
  },
  propertyNames: (value, _, at) => (Object.keys(asSchema(value)).every((name) => name === "type") ? {} : refuse(at, "propertyNames")),
};

function convert(schema: Schema, at: Position): Schema {
  if ("$ref" in schema) return convertReference(schema, at);
  const { anyOf, oneOf, ...rest } = schema;
  const alternatives = anyOf ?? oneOf;
  if (Array.isArray(alternatives)) return convertUnion(alternatives.map(asSchema), rest, at);
  const { type: types, ...untyped } = schema;
  if (Array.isArray(types))
    return convertUnion(
      types.map((type) => ({ type })),
      untyped,
      at,
    );
  if (types === "null") refuse(at, "the type null");

  const entries = Object.entries(schema).filter(([keyword, value]) => value !== undefined && !ANNOTATIONS.has(keyword));
  const isCopied = (keyword: string): boolean => SHARED_KEYWORDS.has(keyword) || keyword.startsWith("x-kubernetes-");
  const result: Record<string, unknown> = Object.fromEntries(entries.filter(([keyword]) => isCopied(keyword)));
  for (const [keyword, value] of entries)
    if (!isCopied(keyword)) Object.assign(result, (CONVERSIONS[keyword] ?? refuse(at, keyword))(value, schema, at));
  if (types === "array") result["items"] ??= ANY_VALUE;
  return types === undefined && !("x-kubernetes-int-or-string" in result) ? { ...result, ...ANY_VALUE } : result;
}

/** Throws a TypeError that names the field and what a CRD cannot express there. */
export function toStructuralSchema(source: StandardJsonSchema, path: string): Schema {
  const converter = source?.["~standard"]?.jsonSchema;
  if (converter === undefined) throw new TypeError(`defineResource: ${path} must be a schema that implements Standard JSON Schema`);
  let schema: Schema;
  try {
    // The server stores the input with its defaults. The output is only requested because a library refuses it for a transformation.
    converter.output({ target: "draft-2020-12" });
    schema = converter.input({ target: "draft-2020-12" });
  } catch (cause) {
    throw new TypeError(`defineResource: ${path} cannot become a CRD: ${cause instanceof Error ? cause.message : cause}`, { cause });
  }
  if (schema["type"] !== "object" && !("$ref" in schema)) throw new TypeError(`defineResource: ${path} must be the schema of an object`);
  return convert(schema, { path, definitions: asSchema(schema["$defs"]), references: [] });
}
