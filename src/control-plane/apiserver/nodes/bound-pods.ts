import type { Pod } from "../../../kube/api/index.js";
import { type Cacher, type DecodeStored, nodeTerm } from "../storage/index.js";

const PODS = "/registry/pods/";

/** Finds the pods that are bound to a node. */
export type BoundPods = (node: string) => Promise<readonly Pod[]>;

/**
 * Creates the lookup with which the node authorizer finds a node's pods. It waits for the watch cache and its index by
 * `spec.nodeName`. The index may return other pods too, so the result is filtered.
 */
export const boundPods =
  (cacher: Pick<Cacher, "loading" | "indexing" | "now">, decode: DecodeStored): BoundPods =>
  async (node) => {
    const term = nodeTerm(node);
    await cacher.loading(PODS);
    await cacher.indexing(PODS, term);
    return [...cacher.now(PODS, PODS, term).objects]
      .filter(({ isReadable }) => isReadable)
      .map((item) => item.object(decode) as unknown as Pod)
      .filter(({ spec }) => spec.nodeName === node);
  };
