import type { ApiObject, Lister } from "../../kube/client/index.ts";

/**
 * Objects as a write of this scheduler will leave them. One counts until an informer shows a later version: then that is the truth, whether the
 * write succeeded or not. Each has the version that it was made from, so its write fails if the object has changed since.
 */
export class Assumed<T extends ApiObject> {
  readonly #shown: Lister<T>;
  readonly #objects = new Map<string, T>();
  constructor(shown: Lister<T>) {
    this.#shown = shown;
  }

  get(key: string): T | undefined {
    return this.#assumed(key) ?? this.#shown.get(key);
  }
  list(): readonly T[] {
    if (this.#objects.size === 0) return this.#shown.list();
    const assumed = new Map([...this.#objects.keys()].flatMap((key) => this.#assumed(key) ?? []).map((o) => [o.metadata.uid, o]));
    return this.#shown.list().map((o) => assumed.get(o.metadata.uid) ?? o);
  }
  has(key: string): boolean {
    return this.#assumed(key) !== undefined;
  }
  assume(key: string, object: T): void {
    this.#objects.set(key, object);
  }
  /** Nothing happens if another object was assumed since. */
  forget(key: string, object: T): void {
    if (this.#objects.get(key) === object) this.#objects.delete(key);
  }

  #assumed(key: string): T | undefined {
    const object = this.#objects.get(key);
    if (object === undefined) return undefined;
    const shown = this.#shown.get(key)?.metadata;
    if (shown?.uid === object.metadata.uid && shown.resourceVersion === object.metadata.resourceVersion) return object;
    this.#objects.delete(key);
    return undefined;
  }
}
