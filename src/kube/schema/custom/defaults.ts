import { copyJson, isObject, type Json, setKey } from "../../meta/index.ts";
import { repairMetadata } from "./embedded.ts";
import { additionalNode, type Structural } from "./structural.ts";

const isFilled = (value: Json | undefined, schema: Structural): boolean => value === null && !schema.nullable;

/**
 * Fills in the schema's defaults, in place; nulls that may not be are replaced too. Idempotent. `isDefault` says that the value itself
 * came from a default. Returns whether a default has become part of the value.
 */
export function applySchemaDefaults(value: Json, schema: Structural | undefined, isDefault = false): boolean {
  if (schema === undefined) return false;
  let hasDefault = isDefault;
  if (Array.isArray(value)) {
    for (const [i, item] of value.entries()) {
      const isReplaced = schema.items !== undefined && isFilled(item, schema.items);
      if (isReplaced) value[i] = copyJson(schema.items?.default ?? null);
      if (applySchemaDefaults(value[i] as Json, schema.items, isDefault || isReplaced)) hasDefault = true;
    }
    return hasDefault;
  }
  if (!isObject(value)) return hasDefault;
  const rest = additionalNode(schema);
  const apply = (key: string, node: Structural | undefined, isMissing: boolean): void => {
    if (isMissing) setKey(value, key, copyJson(node?.default ?? null));
    if (applySchemaDefaults(value[key] as Json, node, isDefault || isMissing)) hasDefault = true;
  };
  for (const key of Object.keys(value)) {
    const property = schema.properties.get(key);
    const node = property ?? rest;
    apply(key, node, node !== undefined && isFilled(value[key], node) && (property === undefined || property.default !== undefined));
  }
  for (const [name, property] of schema.properties)
    if (property.default !== undefined && !Object.hasOwn(value, name)) apply(name, property, true);
  // A default may give an embedded resource unknown fields of metadata, because its CRD is checked without them.
  if (hasDefault && schema.isEmbedded && value["metadata"] !== undefined) value["metadata"] = repairMetadata(value["metadata"]);
  return hasDefault;
}
