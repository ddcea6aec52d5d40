import { fetchJson } from "../api.ts";
import type { Kind } from "./kinds.ts";

/** What the server's OpenAPI says of fields. */
interface Schema {
  readonly description?: string;
  readonly type?: string;
  readonly format?: string;
  readonly enum?: readonly unknown[];
  readonly required?: readonly string[];
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly additionalProperties?: Schema | boolean;
  readonly items?: Schema;
  readonly allOf?: readonly Schema[];
  readonly $ref?: string;
  readonly "x-kubernetes-list-map-keys"?: readonly string[];
  readonly "x-kubernetes-group-version-kind"?: readonly { readonly group: string; readonly version: string; readonly kind: string }[];
}
type Schemas = Readonly<Record<string, Schema>>;

export interface Field {
  readonly name: string;
  readonly type: string;
  readonly about: string;
  readonly isRequired: boolean;
}
export interface Help extends Omit<Field, "isRequired"> {
  /** The fields inside it. */
  readonly fields: readonly Field[];
  /** In a list, these fields identify an item. */
  readonly keys: readonly string[];
}
/** Explains the field at a path; "[]" is an element of a list. */
export type Explain = (path: readonly string[]) => Help | undefined;

export async function explainer({ group, version, kind }: Kind): Promise<Explain> {
  const { paths } = await fetchJson<{ readonly paths: Readonly<Record<string, { readonly serverRelativeURL: string }>> }>("/openapi/v3");
  const url = paths[group === "" ? `api/${version}` : `apis/${group}/${version}`]?.serverRelativeURL;
  if (url === undefined) return () => undefined;
  const { components } = await fetchJson<{ readonly components?: { readonly schemas?: Schemas } }>(url);
  const schemas = components?.schemas ?? {};
  const isOfKind = (schema: Schema): boolean =>
    schema["x-kubernetes-group-version-kind"]?.some((of) => of.kind === kind && of.group === group && of.version === version) === true;
  const root = Object.values(schemas).find(isOfKind);
  return (path) => {
    let schema = root;
    for (const step of path) schema = schema && inside(whole(schema, schemas), step);
    return schema && help(path.at(-1) ?? kind, whole(schema, schemas), schemas);
  };
}

/** References followed; what stands beside one wins. */
function whole(schema: Schema, schemas: Schemas): Schema {
  const [only] = schema.allOf ?? [];
  const target = schema.$ref ?? (schema.allOf?.length === 1 ? only?.$ref : undefined);
  const found = target === undefined ? undefined : schemas[target.slice(target.lastIndexOf("/") + 1)];
  return found === undefined ? schema : { ...found, ...schema };
}
function inside(schema: Schema, step: string): Schema | undefined {
  if (step === "[]") return schema.items;
  const { properties = {}, additionalProperties } = schema;
  if (Object.hasOwn(properties, step)) return properties[step];
  return typeof additionalProperties === "object" ? additionalProperties : undefined;
}

function help(name: string, schema: Schema, schemas: Schemas): Help {
  const element = schema.items && whole(schema.items, schemas);
  const { properties = {}, required = [] } = element ?? schema;
  const fields = Object.entries(properties).map(([field, of]) => {
    const full = whole(of, schemas);
    return { name: field, type: typeOf(full, schemas), about: full.description ?? "", isRequired: required.includes(field) };
  });
  return { name, type: typeOf(schema, schemas), about: schema.description ?? "", fields, keys: schema["x-kubernetes-list-map-keys"] ?? [] };
}
function typeOf(schema: Schema, schemas: Schemas): string {
  if (schema.enum !== undefined) return schema.enum.map(String).join(" | ");
  if (schema.items !== undefined) return `list of ${typeOf(whole(schema.items, schemas), schemas)}`;
  if (typeof schema.additionalProperties === "object") return `map of ${typeOf(whole(schema.additionalProperties, schemas), schemas)}`;
  return schema.type ?? schema.format ?? "anything";
}
