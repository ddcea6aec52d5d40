import { copyJson, isObject, type Json, type JsonObject, type KubeObject, setKey } from "../meta/index.ts";
import { findBuiltin } from "./build.ts";
import { CustomKind, checkHeader } from "./custom/kind.ts";
import { DecodeError } from "./errors.ts";
import { type Decoding, normalize, withoutExact } from "./normalize.ts";
import type { KindSchema } from "./types.ts";

const OBJECT_META = "io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta";

/**
 * Decodes an object of a custom kind. metadata is typed. Everything else is kept unchanged, even if empty, except fields that the schema
 * does not name (dropped and reported) and disallowed nulls. Wrong types are left to validation. Without defaults.
 */
export function decodeCustom(kind: KindSchema, value: Json, at: Decoding): KubeObject {
  if (!isObject(value)) throw new DecodeError("type", "json: cannot unmarshal into Go value of type map[string]interface {}");
  if (at.repeated.size > 0) findRepeated(value, at);
  const { metadata, ...rest } = value;
  const fields = copyJson(withoutExact(rest)) as JsonObject;
  checkHeader(fields);
  const schema = findBuiltin(OBJECT_META);
  at.path.push("metadata");
  const meta = metadata === undefined || metadata === null || schema === undefined ? {} : normalize(schema, metadata, at);
  at.path.pop();
  const { keepsNulls } = at;
  if (kind instanceof CustomKind) for (const path of kind.settle(fields, { dropInvalid: false, keepsNulls })) at.problem("unknown", path);
  const { apiVersion, kind: name, ...others } = fields;
  return { apiVersion, kind: name, metadata: meta ?? {}, ...others } as KubeObject;
}

/** Kubernetes decodes without types before it prunes, so repeated keys are reported before unknown ones, and also within unknown ones. */
function findRepeated(value: Json, at: Decoding): void {
  if (typeof value !== "object" || value === null) return;
  const isList = Array.isArray(value);
  const seen = new Set<string>();
  for (const key of at.repeated.get(value)?.map((entry) => entry.key) ?? Object.keys(value)) {
    if (seen.has(key)) at.problem("duplicate", key);
    else {
      at.path.push(isList ? Number(key) : key);
      findRepeated((value as JsonObject)[key] as Json, at);
      at.path.pop();
    }
    seen.add(key);
  }
}

/** Adapts a stored object to the present schema, which may have changed since it was written. Changes `object`. */
export function settleStored(kind: CustomKind, object: KubeObject): KubeObject {
  kind.settle(object as JsonObject, { dropInvalid: true });
  object.metadata.generation ??= 1;
  // Set later; this reserves its place in the alphabetical order.
  object.metadata.resourceVersion ??= "";
  kind.applyDefaults(object);
  return object;
}
/** An unpaired surrogate, which UTF-8 cannot encode. */
const HALF = /\p{Surrogate}/u;
const HALVES = /\p{Surrogate}/gu;
/** Sorts keys alphabetically, as Kubernetes prints kinds without Go types. */
export function inKeyOrder(value: Json): Json {
  if (typeof value === "string") return HALF.test(value) ? value.replace(HALVES, "\ufffd") : value;
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return value.map(inKeyOrder);
  const ordered: JsonObject = {};
  for (const key of Object.keys(value).sort()) setKey(ordered, key, inKeyOrder(value[key] as Json));
  return ordered;
}
/** Converts the object to another version of its kind. Changes `object`. */
export function asVersion(kind: CustomKind, object: KubeObject): KubeObject {
  const { group, version } = kind.gvk;
  const apiVersion = `${group}/${version}`;
  if (object.apiVersion === apiVersion) return object;
  object.apiVersion = apiVersion;
  kind.settle(object as JsonObject, { dropInvalid: false });
  return object;
}
