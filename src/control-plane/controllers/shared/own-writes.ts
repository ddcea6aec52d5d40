import type { Pod } from "../../../kube/api/index.ts";
import { type ApiObject, type Informer, keyOf } from "../../../kube/client/index.ts";
import { isBeingDeleted } from "./pods.ts";

/** A cache that catches up by a new list may cause no event, so an owner that waits for its caches is also checked this often. */
export const CACHE_CHECK_MS = 1_000;

type Cache = Pick<Informer<ApiObject>, "revision">;
interface Writes {
  readonly versions: Map<Cache, bigint>;
  /** The UIDs of deleted pods, by their keys. */
  readonly deletions: Map<string, string>;
}

/**
 * Remembers a controller's writes for each owner until the caches show them. A plan from older caches could break the order of a
 * StatefulSet's pods, miss the owner of a claim, or start an old ReplicaSet beside a new one. Kubernetes calls this its consistency store.
 */
export class OwnWrites {
  readonly #pods: Informer<Pod>;
  readonly #byOwner = new Map<string, Writes>();
  constructor(pods: Informer<Pod>) {
    this.#pods = pods;
  }

  record(key: string, cache: Cache, written: ApiObject): void {
    const { versions } = this.#of(key);
    const version = BigInt(written.metadata.resourceVersion);
    // The responses of a batch arrive in any order.
    if (version > (versions.get(cache) ?? 0n)) versions.set(cache, version);
  }
  recordDeletion(key: string, pod: Pod): void {
    this.#of(key).deletions.set(keyOf(pod), pod.metadata.uid);
  }
  areCached(key: string): boolean {
    const { versions = [], deletions = [] } = this.#byOwner.get(key) ?? {};
    for (const [cache, version] of versions) if (BigInt(cache.revision) < version) return false;
    for (const [podKey, uid] of deletions) {
      const pod = this.#pods.lister.get(podKey);
      if (pod?.metadata.uid === uid && !isBeingDeleted(pod)) return false;
    }
    return true;
  }
  forget(key: string): void {
    this.#byOwner.delete(key);
  }
  #of(key: string): Writes {
    const writes = this.#byOwner.get(key) ?? { versions: new Map(), deletions: new Map() };
    this.#byOwner.set(key, writes);
    return writes;
  }
}
