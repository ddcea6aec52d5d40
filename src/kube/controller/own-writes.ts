import type { ApiObject } from "../api/index.ts";
import { keyOf } from "../client/index.ts";

interface Write {
  readonly formerVersion: string;
  /** Resolves with undefined if the write has failed. */
  readonly result: Promise<ApiObject | undefined>;
}

/**
 * Remembers each write of a status until the cache shows a newer state of its object. Without that, the write would cause the next
 * reconciliation and so defeat the backoff, and that reconciliation could get the status from before the write.
 */
export class OwnWrites {
  readonly #writes = new Map<string, Write>();

  track(former: ApiObject, writing: Promise<ApiObject>): Promise<ApiObject> {
    this.#writes.set(keyOf(former), { formerVersion: former.metadata.resourceVersion, result: writing.catch(() => undefined) });
    return writing;
  }

  /** Returns the result of the write that the cache does not show yet, or else the cached object. */
  async newestOf(cached: ApiObject): Promise<ApiObject> {
    const write = this.#writes.get(keyOf(cached));
    return (write?.formerVersion === cached.metadata.resourceVersion && (await write.result)) || cached;
  }

  /** Calls `onForeign` unless this state is the result of the controller's own write. The watch may be quicker than the response. */
  observe(changed: ApiObject, onForeign: () => void): void {
    const write = this.#writes.get(keyOf(changed));
    if (write?.formerVersion !== changed.metadata.resourceVersion) this.forget(changed);
    if (write === undefined) onForeign();
    else void write.result.then((result) => result?.metadata.resourceVersion === changed.metadata.resourceVersion || onForeign());
  }

  forget(object: ApiObject): void {
    this.#writes.delete(keyOf(object));
  }
}
