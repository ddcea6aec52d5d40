import type { CachedObject } from "./cached-object.ts";
import { decodeFirstBytes, extractLabelsJson } from "./head.ts";

// Lets the watch cache index objects by key, node name or label without parsing their JSON. The values are found by string search in an
// object's raw JSON. If an object is stored in another form, its node name and labels are reported as UNKNOWN.

/** The value cannot be determined without decoding the object, so it may be anything. */
export const UNKNOWN = Symbol("unknown");

/** The value of an indexed field in one object. Undefined means that the object does not have the field. */
export type FieldValue = string | undefined | typeof UNKNOWN;

/** A field by which objects are indexed. If an object has the field, `read` returns its value or UNKNOWN, so no lookup overlooks it. */
export interface IndexedField {
  readonly id: string;
  read(object: CachedObject): FieldValue;
}

/** A field value that a selector requires. An index lookup may return false positives, so the selector must still be evaluated. */
export interface FieldMatch {
  readonly field: IndexedField;
  readonly value: string;
}

type RawJson = string | Buffer;

/** Applies `search` to the object's raw JSON. Returns UNKNOWN if the object is not stored as JSON that can be searched. */
function searchRawJson(object: CachedObject, search: (json: RawJson) => FieldValue): FieldValue {
  const json = object.searchable;
  return json === undefined ? UNKNOWN : search(json);
}

export const KEY_FIELD: IndexedField = { id: "key", read: ({ key }) => key };
const NODE_NAME_FIELD: IndexedField = { id: "node", read: (object) => searchRawJson(object, findNodeName) };

export const matchKey = (key: string): FieldMatch => ({ field: KEY_FIELD, value: key });
/** Selects by `spec.nodeName`, which must not be empty. */
export const matchNodeName = (node: string): FieldMatch => ({ field: NODE_NAME_FIELD, value: node });
export function matchLabel(key: string, value: string): FieldMatch {
  const jsonPrefix = `"${key}":"`;
  const findValue = (json: RawJson): FieldValue => findLabelValue(json, jsonPrefix);
  return { field: { id: jsonPrefix, read: (object) => searchRawJson(object, findValue) }, value };
}

const LABELS = '"labels":{';
const NODE_NAME = '"nodeName":"';

/**
 * Returns the value of the label whose JSON begins with `jsonPrefix`, such as `"app":"`. Only labels in their usual position, in the
 * metadata at the start of the JSON, can be read.
 */
function findLabelValue(json: RawJson, jsonPrefix: string): FieldValue {
  const labels = extractLabelsJson(typeof json === "string" ? json : decodeFirstBytes(json));
  // A `labels` field in any other position may hold the object's own labels, but may also belong to a pod template, for example.
  if (labels === undefined) return json.includes(LABELS) ? UNKNOWN : undefined;
  const offset = labels.indexOf(jsonPrefix);
  return offset < 0 ? undefined : readUpToQuote(labels, offset + jsonPrefix.length);
}

/**
 * Searches for `nodeName` anywhere in the JSON, because parsing up to `spec` would mean reading all of managedFields. A
 * single match outside `spec` is only a false positive. With several matches, the value is unknown.
 */
function findNodeName(json: RawJson): FieldValue {
  const offset = json.indexOf(NODE_NAME);
  if (offset < 0) return undefined;
  const hasSecondMatch = json.includes(NODE_NAME, offset + 1);
  return hasSecondMatch ? UNKNOWN : readUpToQuote(json, offset + NODE_NAME.length);
}

function readUpToQuote(json: RawJson, from: number): string {
  const end = json.indexOf('"', from);
  return typeof json === "string" ? json.slice(from, end) : json.toString("utf8", from, end);
}
