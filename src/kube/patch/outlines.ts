import { copyJson, equalJson, type Json, type JsonObject } from "../meta/index.ts";
import { OUTLINES_MAX } from "./limits.ts";

interface Known<T> {
  readonly outline: Json;
  readonly made: T;
}

/**
 * Caches results that only depend on which fields an object has. These follow from its keys, its numbers and its lists, whose items are
 * identified by their contents. For any other text it only matters whether it is empty.
 */
export class Outlines<T> {
  /** The last one met first. */
  readonly #known: Known<T>[] = [];

  of(object: JsonObject, make: () => T): T {
    const at = this.#known.findIndex(({ outline }) => fits(outline, object));
    const found = at < 0 ? { made: make(), outline: outlineOf(object) } : (this.#known[at] as Known<T>);
    if (at === 0) return found.made;
    if (at > 0) this.#known.splice(at, 1);
    this.#known.unshift(found);
    if (this.#known.length > OUTLINES_MAX) this.#known.pop();
    return found.made;
  }
}

const SOME_TEXT = "x";
/** Always a copy: the object's owner may change it, and long texts are not kept. */
function outlineOf(value: Json): Json {
  if (typeof value === "string") return value === "" ? "" : SOME_TEXT;
  if (typeof value !== "object" || value === null || !isPlain(value)) return copyJson(value);
  const outline: JsonObject = {};
  for (const key in value) if (value[key] !== undefined) outline[key] = outlineOf(value[key] as Json);
  return outline;
}
function fits(outline: Json | undefined, value: Json): boolean {
  if (typeof outline === "string") return typeof value === "string" && (value === "") === (outline === "");
  if (typeof outline !== "object" || typeof value !== "object" || outline === null || value === null) return outline === value;
  if (Array.isArray(outline)) return Array.isArray(value) && equalJson(outline, value);
  if (!isPlain(value) || !isPlain(outline)) return false;
  let keys = 0;
  for (const key in value) {
    const inner = value[key];
    if (inner === undefined) continue;
    // An object without its own "__proto__" key would return its prototype here.
    if (key === "__proto__" || !fits(outline[key], inner)) return false;
    keys++;
  }
  for (const _ in outline) keys--;
  return keys === 0;
}
/** Numbers that keep their digits (kube/schema) are objects of a class. */
const isPlain = (value: Json[] | JsonObject): value is JsonObject => Object.getPrototypeOf(value) === Object.prototype;
