import type { Pod } from "../../../kube/api/index.js";
import { type ApiObject, type Informer, keyOf } from "../../../kube/client/index.js";
import { isBeingDeleted } from "../shared/pods.js";

type Cache = Pick<Informer<ApiObject>, "revision">;
interface Writes {
  readonly versions: Map<Cache, bigint>;
  /** The UIDs of deleted pods, by their keys. */
  readonly deletions: Map<string, string>;
}

/**
 * Remembers the controller's writes for each StatefulSet until the caches show them. A plan from older caches could break the order of
 * the pods, or miss the owner of a claim. Kubernetes calls this its consistency store.
 */
export class OwnWrites {
  readonly #pods: Informer<Pod>;
  readonly #bySet = new Map<string, Writes>();
  constructor(pods: Informer<Pod>) {
    this.#pods = pods;
  }

  record(key: string, cache: Cache, written: ApiObject): void {
    this.#of(key).versions.set(cache, BigInt(written.metadata.resourceVersion));
  }
  /** The deletion is recorded before `send` runs, because its watch event may overtake the response. */
  async recordDeletion(key: string, pod: Pod, send: () => Promise<unknown>): Promise<void> {
    const { deletions } = this.#of(key);
    deletions.set(keyOf(pod), pod.metadata.uid);
    try {
      await send();
    } catch (error) {
      deletions.delete(keyOf(pod));
      throw error;
    }
  }
  hasDeleted(key: string, pod: Pod): boolean {
    return this.#bySet.get(key)?.deletions.get(keyOf(pod)) === pod.metadata.uid;
  }
  areCached(key: string): boolean {
    const { versions = [], deletions = [] } = this.#bySet.get(key) ?? {};
    for (const [cache, version] of versions) if (BigInt(cache.revision) < version) return false;
    for (const [podKey, uid] of deletions) {
      const pod = this.#pods.lister.get(podKey);
      if (pod?.metadata.uid === uid && !isBeingDeleted(pod)) return false;
    }
    return true;
  }
  forget(key: string): void {
    this.#bySet.delete(key);
  }
  #of(key: string): Writes {
    const writes = this.#bySet.get(key) ?? { versions: new Map(), deletions: new Map() };
    this.#bySet.set(key, writes);
    return writes;
  }
}
