import { isObject, type Json, type KubeObject, type KubernetesRelease, LATEST_RELEASE } from "../../../../kube/meta/index.ts";
import type { RuleContext } from "../types.ts";

type PodCheck<T> = (pod: KubeObject, context?: RuleContext) => readonly T[];

/**
 * Skips the validation of a shared, frozen spec that was found valid before: thousands of pods may share one. Errors can also depend on
 * annotations, and with volumes on the pod's name, so such pods are always validated.
 */
export function oncePerSpec<T>(find: PodCheck<T>): PodCheck<T> {
  // A process can serve several clusters, and a spec may be valid in only one of their releases.
  const validSpecs = new WeakMap<object, KubernetesRelease>();
  return (pod, context) => {
    const release = context?.release ?? LATEST_RELEASE;
    const spec = pod["spec"] as Json | undefined;
    if (!isObject(spec) || !Object.isFrozen(spec)) return find(pod, context);
    if (pod.metadata.annotations !== undefined || spec["volumes"] !== undefined) return find(pod, context);
    if (validSpecs.get(spec) === release) return [];
    const found = find(pod, context);
    if (found.length === 0) validSpecs.set(spec, release);
    return found;
  };
}
