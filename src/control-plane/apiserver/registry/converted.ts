import type { KubeObject } from "../../../kube/meta/index.ts";
import type { Bytes } from "../../../lib/base/index.ts";
import type { AskedConversion } from "../resources/index.ts";
import { CachedObject, type Stored } from "../storage/index.ts";

/** Stored already in the version that a row shows: read from its bytes. */
const AS_STORED = "as stored";

/**
 * Objects that a webhook converted, by the bytes that they were read from. Reading never waits: the webhook is asked ahead, once for all
 * that need the same.
 */
export class ConvertedObjects {
  readonly #conversion: AskedConversion;
  readonly #parse: (value: Bytes) => KubeObject;
  readonly #known = new WeakMap<Bytes, KubeObject | typeof AS_STORED>();
  readonly #running = new WeakMap<Bytes, Promise<void>>();
  constructor(conversion: AskedConversion, parse: (value: Bytes) => KubeObject) {
    this.#conversion = conversion;
    this.#parse = parse;
  }

  /** The caller may change its metadata. */
  get(value: Bytes): KubeObject | undefined {
    const known = this.#known.get(value);
    return known === undefined || known === AS_STORED ? undefined : { ...known, metadata: { ...known.metadata } };
  }

  isApproximate(value: Bytes): boolean {
    const known = this.#known.get(value);
    return known !== undefined && known !== AS_STORED && this.#conversion.isApproximate(known);
  }

  /** Asks for all that cannot be read yet; undefined: nothing. `isFresh`: earlier answers do not count. */
  ahead(items: Iterable<Stored>, isFresh: boolean): Promise<void> | undefined {
    const running = new Set<Promise<void>>();
    const unknown: Stored[] = [];
    const objects: KubeObject[] = [];
    for (const item of items) {
      if (item instanceof CachedObject) item.pin();
      const known = this.#known.get(item.value);
      if (known === AS_STORED || (known !== undefined && !isFresh)) continue;
      const asked = isFresh ? undefined : this.#running.get(item.value);
      if (asked !== undefined) {
        running.add(asked);
        continue;
      }
      const object = this.#parse(item.value);
      if (object.apiVersion === this.#conversion.apiVersion) this.#known.set(item.value, AS_STORED);
      else {
        unknown.push(item);
        objects.push(this.#conversion.settle(object));
      }
    }
    if (unknown.length > 0) running.add(this.#ask(unknown, objects));
    return running.size === 0 ? undefined : Promise.all(running).then(() => undefined);
  }

  #ask(items: readonly Stored[], objects: readonly KubeObject[]): Promise<void> {
    const asking = Promise.resolve(this.#conversion.toShown(objects))
      .then((converted) => {
        for (const [i, item] of items.entries()) {
          this.#known.set(item.value, converted[i] as KubeObject);
          // It may have been read before, with only its apiVersion changed.
          if (item instanceof CachedObject) item.forget();
        }
      })
      .finally(() => {
        for (const { value } of items) if (this.#running.get(value) === asking) this.#running.delete(value);
      });
    for (const { value } of items) this.#running.set(value, asking);
    return asking;
  }
}
