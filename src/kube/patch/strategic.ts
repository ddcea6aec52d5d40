import { copyFields, copyJson, isObject, type Json, type JsonObject, setKey } from "../meta/index.ts";
import { type FieldSchema, type KindSchema, type Schema, withoutExact } from "../schema/index.ts";
import { PatchError } from "./errors.ts";
import { goType } from "./go-text.ts";
import {
  checkOrder,
  DIRECTIVE,
  itemType,
  keyOf,
  ordered,
  Places,
  partition,
  requireMergeKey,
  unknownDirective,
  unmergeable,
  withoutRepeats,
  wrongType,
} from "./strategic-lists.ts";

const RETAIN = "$retainKeys";
const DELETE_PREFIX = "$deleteFromPrimitiveList";
const ORDER_PREFIX = "$setElementOrder";
const malformed = (why: string): PatchError => new PatchError("malformed", why);

/**
 * A strategic merge by the patch strategies of the field tables. Parts that the patch does not change are shared with the document. `rest`:
 * the remaining patch, which later error texts contain.
 */
export function applyStrategicPatch(document: Json, patch: JsonObject, kind: KindSchema): { readonly value: Json; readonly rest: Json } {
  const rest = copyJson(withoutExact(patch)) as JsonObject;
  return { value: mergeMap(isObject(document) ? document : {}, rest, kind.root), rest };
}

interface Meta {
  readonly schema: Schema;
  readonly strategy: "merge" | "replace" | "";
  readonly mergeKey: string;
}

/** How a field of an object merges. Only types with named fields say. */
function metaOf(schema: Schema, key: string): Meta & { readonly field: FieldSchema } {
  if (schema.kind !== "object") {
    const kind = schema.kind === "list" ? "slice" : schema.kind === "any" ? "struct" : schema.kind === "map" ? "map" : "string";
    if (schema.kind === "any")
      throw unmergeable(`unable to find api field in struct RawExtension for the json field ${JSON.stringify(key)}`);
    throw unmergeable(`merging an object in json but data type is not struct, instead is: ${kind}`);
  }
  const field = schema.fields.get(key);
  if (field === undefined) {
    const name = schema.name.slice(schema.name.lastIndexOf(".") + 1);
    throw unmergeable(`unable to find api field in struct ${name} for the json field ${JSON.stringify(key)}`);
  }
  const strategies = field.patch?.strategies ?? [];
  const strategy = strategies.includes("merge") ? "merge" : strategies.includes("replace") ? "replace" : "";
  return { field, schema: field.schema, strategy, mergeKey: field.patch?.mergeKey ?? "" };
}
function listMetaOf(schema: Schema, key: string): Meta {
  const meta = metaOf(schema, key);
  if (meta.schema.kind !== "list") throw unmergeable("expected slice or array type, but got: struct");
  if (meta.schema.items.kind === "list") throw unmergeable("unexpected slice of slice");
  return { ...meta, schema: meta.schema.items };
}

function mergeMap(from: JsonObject, patch: JsonObject, schema: Schema): JsonObject {
  const directive = patch[DIRECTIVE];
  if (directive !== undefined) {
    if (directive === "delete") return {};
    if (directive !== "replace") throw unknownDirective(directive, patch);
    delete patch[DIRECTIVE];
    return patch;
  }
  const original = copyFields(from);
  retainKeys(original, patch);
  for (const key of Object.keys(patch)) if (key.startsWith(ORDER_PREFIX)) mergeOrdered(original, patch, key, schema);
  for (const key of Object.keys(patch)) mergeKeyOf(original, key, patch[key] as Json, schema);
  return original;
}

/** $retainKeys: fields of the current object that it does not name are removed. The patch itself may only contain fields that it names. */
function retainKeys(original: JsonObject, patch: JsonObject): void {
  const retained = patch[RETAIN];
  if (retained === undefined) return;
  delete patch[RETAIN];
  const bad = malformed("invalid patch format of retainKeys");
  if (!Array.isArray(retained)) throw bad;
  const names = new Set(retained.filter((r) => typeof r === "string"));
  for (const key of Object.keys(patch)) {
    const isFree = patch[key] === null || key.startsWith(DELETE_PREFIX) || key.startsWith(ORDER_PREFIX);
    if (!isFree && !names.has(key)) throw bad;
  }
  for (const key of Object.keys(original)) if (!names.has(key)) delete original[key];
}

function directiveTarget(key: string, prefix: string, what: string): string {
  const slash = key.indexOf("/");
  if (slash < 0 || key.slice(0, slash) !== prefix) throw malformed(`invalid patch format of ${what}`);
  return key.slice(slash + 1);
}

/** $setElementOrder/x: merges x and sorts it; both are then removed from the patch. */
function mergeOrdered(original: JsonObject, patch: JsonObject, key: string, schema: Schema): void {
  const order = patch[key];
  delete patch[key];
  if (!Array.isArray(order)) throw wrongType("list", order);
  const name = directiveTarget(key, ORDER_PREFIX, "setElementOrder list");
  const live = original[name];
  const given = patch[name];
  if (live !== undefined && !Array.isArray(live)) throw wrongType("list", live);
  if (given !== undefined && !Array.isArray(given)) throw wrongType("list", given);
  const meta = listMetaOf(schema, name);
  if (given !== undefined) checkOrder(given, order, meta.mergeKey);
  if (live === undefined && given === undefined) return;
  const before = live === undefined ? [] : [...live];
  const merged =
    live === undefined ? (withoutDirectives(given as Json[]) as Json[]) : given === undefined ? live : mergeLists(live, given, meta, false);
  itemType(before, given ?? []);
  original[name] = ordered(partition(merged, order, meta.mergeKey), { patch: order, live: before, mergeKey: meta.mergeKey });
  delete patch[name];
}

function mergeKeyOf(original: JsonObject, givenKey: string, value: Json, schema: Schema): void {
  const isDeletion = givenKey.startsWith(DELETE_PREFIX);
  const key = isDeletion ? directiveTarget(givenKey, DELETE_PREFIX, "primitive list") : givenKey;
  if (value === null) {
    delete original[key];
    return;
  }
  const live = Object.hasOwn(original, key) ? original[key] : undefined;
  const differs = live === undefined || goType(live) !== goType(value);
  if (differs) {
    if (!isDeletion) take(original, key, withoutNulls(value));
    return;
  }
  if (isObject(live) && isObject(value)) {
    const meta = metaOf(schema, key);
    setKey(original, key, meta.strategy === "replace" ? value : mergeMap(live, value, meta.schema));
  } else if (Array.isArray(live) && Array.isArray(value)) {
    original[key] = mergeLists(live, value, listMetaOf(schema, key), isDeletion);
  } else take(original, key, value);
}
/** A directive that finds nothing to change leaves nothing. */
function take(original: JsonObject, key: string, value: Json): void {
  const kept = withoutDirectives(value);
  if (kept === undefined) delete original[key];
  else setKey(original, key, kept);
}

function mergeLists(live: Json[], patch: Json[], meta: Meta, isDeletion: boolean): Json[] {
  if (meta.strategy !== "merge" && !isDeletion) return patch;
  if (live.length === 0 && patch.length === 0) return live;
  if (itemType(live, patch) === "scalar") {
    if (isDeletion) return partition(live, patch, "").others;
    const merged = withoutRepeats([...live, ...patch]);
    return ordered(partition(merged, patch, meta.mergeKey), { patch, live, mergeKey: meta.mergeKey });
  }
  if (meta.mergeKey === "") throw unmergeable("cannot merge lists without merge key for struct");
  const special = withSpecialItems(live, patch, meta.mergeKey);
  const merged = mergeItems(special.live, special.patch, meta);
  const orders = { patch: special.patch, live: special.live, mergeKey: meta.mergeKey };
  return ordered(partition(merged, special.patch, meta.mergeKey), orders);
}

/** Items with "$patch" delete others or replace the whole list. */
function withSpecialItems(
  live: readonly Json[],
  patch: readonly Json[],
  mergeKey: string,
): { readonly live: Json[]; readonly patch: Json[] } {
  const plain: Json[] = [];
  const deleted: Json[] = [];
  let replaces = false;
  for (const item of patch as JsonObject[]) {
    const directive = item[DIRECTIVE];
    if (directive === undefined) plain.push(item);
    else if (directive === "delete") {
      requireMergeKey(item, mergeKey);
      deleted.push(item);
    } else if (directive === "replace") replaces = true;
    else if (directive === "merge") throw unmergeable("merging lists cannot yet be specified in the patch");
    else throw unknownDirective(directive, item);
  }
  if (replaces) return { live: plain, patch: [] };
  const places = new Places(deleted, keyOf(mergeKey));
  return { live: live.filter((item) => places.of(item) < 0), patch: plain };
}
function mergeItems(live: readonly Json[], patch: readonly Json[], meta: Meta): Json[] {
  const merged = [...live];
  const places = new Places(live, keyOf(meta.mergeKey));
  for (const item of patch as JsonObject[]) {
    requireMergeKey(item, meta.mergeKey);
    const at = places.of(item);
    if (at < 0) places.add(item, merged.push(item) - 1);
    else merged[at] = mergeMap(merged[at] as JsonObject, item, meta.schema);
  }
  return merged;
}

/** undefined: the value is itself a directive. */
function withoutDirectives(value: Json): Json | undefined {
  if (Array.isArray(value)) return value.map(withoutDirectives).filter((v) => v !== undefined);
  if (!isObject(value)) return value;
  if (value[DIRECTIVE] !== undefined) return undefined;
  for (const key of Object.keys(value)) {
    const kept = withoutDirectives(value[key] as Json);
    if (kept === undefined) delete value[key];
    else setKey(value, key, kept);
  }
  return value;
}
/** Changes the value. */
function withoutNulls(value: Json): Json {
  if (Array.isArray(value)) for (const item of value) withoutNulls(item);
  else if (isObject(value)) {
    for (const key of Object.keys(value)) {
      if (value[key] === null) delete value[key];
      else withoutNulls(value[key] as Json);
    }
  }
  return value;
}
