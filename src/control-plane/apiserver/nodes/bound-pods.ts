import type { Pod } from "../../../kube/api/index.ts";
import { type Cacher, type DecodeStored, matchNodeName } from "../storage/index.ts";

const PODS_PREFIX = "/registry/pods/";

/** Finds the pods that are bound to a node. */
export type BoundPodsLookup = (node: string) => Promise<readonly Pod[]>;

/**
 * Creates the lookup with which the node authorizer finds a node's pods. It waits until the watch cache has loaded the pods
 * and indexed them by `spec.nodeName`. The index may return other pods too, so the result is filtered.
 */
export const createBoundPodsLookup =
  (cacher: Pick<Cacher, "loading" | "indexing" | "now">, decode: DecodeStored): BoundPodsLookup =>
  async (node) => {
    const indexTerm = matchNodeName(node);
    // `loading` and `indexing` each return a promise while that work is still in progress.
    await cacher.loading(PODS_PREFIX);
    await cacher.indexing(PODS_PREFIX, indexTerm);
    const startKey = PODS_PREFIX;
    const currentSnapshot = cacher.now(PODS_PREFIX, startKey, indexTerm);
    // Objects that cannot be decrypted are skipped.
    return [...currentSnapshot.objects]
      .filter(({ isReadable }) => isReadable)
      .map((item) => item.object(decode) as unknown as Pod)
      .filter(({ spec }) => spec.nodeName === node);
  };
