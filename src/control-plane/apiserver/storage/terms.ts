import type { CachedObject } from "./cached-object.js";

/** The value cannot be told without decoding the object, so it may be any. */
export const UNKNOWN = Symbol("unknown");
/** undefined: the object has none. */
export type Found = string | undefined | typeof UNKNOWN;

/** What objects are told apart by without being decoded. An object that has a value is never said to have another one, or none. */
export interface Facet {
  readonly id: string;
  read(object: CachedObject): Found;
}
/** Every object that a selector wants has this value. Others may seem to have it too, so the selector still decides. */
export interface Term {
  readonly facet: Facet;
  readonly value: string;
}

export const KEY: Facet = { id: "key", read: ({ key }) => key };
const NODE: Facet = { id: "node", read: ({ searchable: json }) => (json === undefined ? UNKNOWN : nodeIn(json)) };

export const keyTerm = (key: string): Term => ({ facet: KEY, value: key });
/** For `spec.nodeName`, which must not be empty. */
export const nodeTerm = (node: string): Term => ({ facet: NODE, value: node });
export function labelTerm(key: string, value: string): Term {
  const field = `"${key}":"`;
  return { facet: { id: field, read: ({ searchable: json }) => (json === undefined ? UNKNOWN : labelIn(json, field)) }, value };
}

// The searches rely on the stored form: no blanks, and metadata first. A quotation mark within a text has a backslash before it.
type Json = string | Buffer;
const LABELS = '"labels":{';
const NODE_NAME = '"nodeName":"';

/** Valid labels need no escapes and have no braces. An object without labels may be given those of its template. */
function labelIn(json: Json, field: string): Found {
  const from = json.indexOf(LABELS);
  const labels = from < 0 ? "" : textUpTo("}", json, from);
  const at = labels.indexOf(field);
  return at < 0 ? undefined : textUpTo('"', labels, at + field.length);
}
/** A label or an annotation may have that name too. */
function nodeIn(json: Json): Found {
  const at = json.indexOf(NODE_NAME);
  if (at < 0) return undefined;
  return json.includes(NODE_NAME, at + 1) ? UNKNOWN : textUpTo('"', json, at + NODE_NAME.length);
}
function textUpTo(mark: string, json: Json, from: number): string {
  const end = json.indexOf(mark, from);
  return typeof json === "string" ? json.slice(from, end) : json.toString("utf8", from, end);
}
