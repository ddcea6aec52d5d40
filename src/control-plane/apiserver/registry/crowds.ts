import { isObject, type Json, type JsonObject, type KubeObject, type ManagedFieldsEntry } from "../../../kube/meta/index.ts";
import { deepFreeze } from "../storage/index.ts";
import { keepText } from "./joined-text.ts";
import { CROWDS_MAX } from "./limits.ts";

/**
 * Shares equal parts of objects. Thousands of objects are created from one template; their equal parts become one frozen value. It is
 * stored once, and results that were computed for it can be reused.
 */
export class Crowds<T extends Json[] | JsonObject> {
  /** The last one met first. */
  readonly #known: T[] = [];

  share(value: T): T {
    const at = this.#known.findIndex((known) => readsTheSame(known, value));
    // If a value cannot be frozen safely, it is not shared.
    if (at < 0 && !deepFreeze(value)) return value;
    const shared = at < 0 ? value : (this.#known[at] as T);
    if (at >= 0) keepText(shared);
    if (at === 0) return shared;
    if (at > 0) this.#known.splice(at, 1);
    this.#known.unshift(shared);
    if (this.#known.length > CROWDS_MAX) this.#known.pop();
    return shared;
  }
}

/** Also compares the order of keys, so that the JSON text is equal. */
function readsTheSame(a: Json | undefined, b: Json | undefined): boolean {
  if (a === b) return true;
  if (typeof a !== "object" || typeof b !== "object" || a === null || b === null) return false;
  if (Array.isArray(a)) return Array.isArray(b) && a.length === b.length && a.every((item, i) => readsTheSame(item, b[i]));
  if (Array.isArray(b)) return false;
  const [keys, others] = [Object.keys(a), Object.keys(b)];
  return keys.length === others.length && keys.every((key, i) => key === others[i] && readsTheSame(a[key], b[key]));
}

/** What new objects share with those that were created just before them. */
export class SharedParts {
  readonly #specs = new Crowds<JsonObject>();
  readonly #owners = new Crowds<Json[]>();

  /** `field` is the one that a template decides. */
  share(object: KubeObject, field: string): void {
    const value = object[field] as Json | undefined;
    if (isObject(value)) object[field] = this.#specs.share(value);
    // Entries written within the same second are equal too, so share them.
    const { managedFields } = object.metadata;
    if (managedFields !== undefined) object.metadata.managedFields = this.#owners.share(managedFields as Json[]) as ManagedFieldsEntry[];
  }
}
