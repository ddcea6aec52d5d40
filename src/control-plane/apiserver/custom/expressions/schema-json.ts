import type { SchemaJson } from "../../../../kube/cel/index.ts";
import type { Structural } from "../../../../kube/schema/index.ts";

const TEXT: SchemaJson = { type: "string" };
const NAME_LENGTH_MAX = 253;

const plain = new WeakMap<Structural, SchemaJson>();
/** A node's schema in the form for expressions. Of a resource's header, they can only use kind, apiVersion, name and generateName. */
export function schemaJson(node: Structural, isResource: boolean): SchemaJson {
  const known = plain.get(node) ?? made(node);
  plain.set(node, known);
  return isResource ? asResource(known) : known;
}
/** The limits of names lower the estimated cost of rules. A generated name has at least one character more than its prefix. */
function asResource(schema: SchemaJson): SchemaJson {
  const limit = (field: string, max: number): SchemaJson => ({
    type: "string",
    maxLength: Math.min(max, schema.properties?.["metadata"]?.properties?.[field]?.maxLength ?? max),
  });
  const properties = { name: limit("name", NAME_LENGTH_MAX), generateName: limit("generateName", NAME_LENGTH_MAX - 1) };
  return { ...schema, properties: { ...schema.properties, kind: TEXT, apiVersion: TEXT, metadata: { type: "object", properties } } };
}

function made(node: Structural): SchemaJson {
  const inner = (s: Structural): SchemaJson => schemaJson(s, s.isEmbedded);
  const { checks, additional } = node;
  return {
    ...(node.type === "" ? {} : { type: node.type }),
    ...(node.format === "" ? {} : { format: node.format }),
    ...(node.nullable ? { nullable: true } : {}),
    ...(node.properties.size === 0 ? {} : { properties: Object.fromEntries([...node.properties].map(([k, p]) => [k, inner(p)])) }),
    ...(additional === undefined ? {} : { additionalProperties: typeof additional === "object" ? inner(additional) : additional }),
    ...(node.items === undefined ? {} : { items: inner(node.items) }),
    ...(checks === undefined || checks.required.length === 0 ? {} : { required: checks.required }),
    ...(checks?.enum === undefined ? {} : { enum: checks.enum }),
    ...(node.default === undefined ? {} : { default: node.default }),
    ...(checks?.maxLength === undefined ? {} : { maxLength: checks.maxLength }),
    ...(checks?.maxItems === undefined ? {} : { maxItems: checks.maxItems }),
    ...(checks?.maxProperties === undefined ? {} : { maxProperties: checks.maxProperties }),
    ...(node.isIntOrString ? { "x-kubernetes-int-or-string": true } : {}),
    ...(node.isEmbedded ? { "x-kubernetes-embedded-resource": true } : {}),
    ...(node.preservesUnknown ? { "x-kubernetes-preserve-unknown-fields": true } : {}),
    ...(node.listType === undefined ? {} : { "x-kubernetes-list-type": node.listType }),
    ...(node.listKeys.length === 0 ? {} : { "x-kubernetes-list-map-keys": node.listKeys }),
  };
}
