import { isObject, type Json, type KubeObject } from "../../../../kube/meta/index.ts";

/**
 * Skips the validation of a shared, frozen spec that was found valid before: thousands of pods may share one. Errors can also depend on
 * annotations, and with volumes on the pod's name, so such pods are always validated.
 */
export function oncePerSpec<T>(find: (pod: KubeObject) => readonly T[]): (pod: KubeObject) => readonly T[] {
  const good = new WeakSet<object>();
  return (pod) => {
    const spec = pod["spec"] as Json | undefined;
    if (!isObject(spec) || !Object.isFrozen(spec)) return find(pod);
    if (pod.metadata.annotations !== undefined || spec["volumes"] !== undefined) return find(pod);
    if (good.has(spec)) return [];
    const found = find(pod);
    if (found.length === 0) good.add(spec);
    return found;
  };
}
