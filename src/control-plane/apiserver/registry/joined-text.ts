import { encodeJson, type Json, type JsonObject, type KubeObject } from "../../../kube/meta/index.ts";
import { KEY_TEXTS_MAX } from "./limits.ts";

/** Cached JSON of parts that many objects share; "" until it is first needed. Freed together with the part. */
const texts = new WeakMap<object, string>();

/**
 * Marks a part that never changes and is encoded often, so that its JSON is cached. The JSON of its members is cached too, because they
 * stay the same in an object whose part differs in one field.
 */
export function keepText(part: Json[] | JsonObject): void {
  if (texts.has(part)) return;
  texts.set(part, "");
  for (const inner of Object.values(part)) if (typeof inner === "object" && inner !== null && !texts.has(inner)) texts.set(inner, "");
}

/** Depth at which cached parts can occur: a pod's managedFields, and the members of its spec. */
const LEVELS = 2;
/** What encodeJson gives, from the texts of its parts. */
export const joinedJson = (object: KubeObject): string => joined(object as JsonObject, LEVELS);

function joined(object: JsonObject, levels: number): string {
  let text = "{";
  for (const key in object) {
    const value = object[key];
    if (value !== undefined) text += `${text === "{" ? "" : ","}${keyText(key)}${textOf(value, levels - 1)}`;
  }
  return `${text}}`;
}
function textOf(value: Json, levels: number): string {
  if (typeof value === "string") return quoted(value);
  if (typeof value !== "object" || value === null) return encodeJson(value);
  const known = texts.get(value);
  if (known) return known;
  const text = isJoined(value, levels) ? joined(value, levels) : Array.isArray(value) ? listText(value) : encodeJson(value);
  if (known !== undefined) texts.set(value, text);
  return text;
}
const isJoined = (value: object, levels: number): value is JsonObject => levels > 0 && Object.getPrototypeOf(value) === Object.prototype;
/** Reuses the text of the first items if others were appended: lists of field owners grow this way. */
function listText(items: readonly Json[]): string {
  const [first] = items;
  if (typeof first !== "object" || first === null || !texts.has(first)) return encodeJson(items as Json[]);
  return `[${items.map((item) => textOf(item, 0)).join()}]`;
}
/** Fields of a few kinds. */
const keyTexts = new Map<string, string>();
function keyText(key: string): string {
  const known = keyTexts.get(key);
  if (known !== undefined) return known;
  const text = `${quoted(key)}:`;
  if (keyTexts.size < KEY_TEXTS_MAX) keyTexts.set(key, text);
  return text;
}
/** Most texts need no escaping, and checking costs half as much as encoding. */
const PLAIN = /^[ !#-[\]-~]*$/;
const quoted = (text: string): string => (PLAIN.test(text) ? `"${text}"` : JSON.stringify(text));
