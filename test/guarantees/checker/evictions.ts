import type { Pod, Taint } from "../../../src/kube/api/index.ts";
import { amountOf, disruptionOf, isReady, selects } from "./objects.ts";
import { existing, isLiving, type Life } from "./past.ts";
import { demand, on, type Rule } from "./rule.ts";

const isEvicted = (pod: Life<Pod>): boolean => !isLiving(pod) && disruptionOf(pod.now) === "EvictionByEvictionAPI";

/** Timestamps are rounded down to seconds, so the true end is no earlier than this. */
function toleratedUntilMs(pod: Pod, taint: Taint): number {
  const toleration = pod.spec.tolerations?.find(({ key }) => key === taint.key);
  if (toleration === undefined) return 0;
  const fromMs = Math.max(Date.parse(pod.metadata.creationTimestamp), taint.timeAdded ? Date.parse(taint.timeAdded) : 0);
  return fromMs + (toleration.tolerationSeconds ?? Number.POSITIVE_INFINITY) * 1_000;
}

export const EVICTION_RULES = {
  "disruption budget": on("delete", "Pod", (pod, past) => {
    const budget = existing(past.all("PodDisruptionBudget", pod)).find(({ spec }) => selects(spec?.selector, pod.now))?.spec;
    const set = past.owner("ReplicaSet", pod);
    if (budget === undefined || set === undefined || !isEvicted(pod) || !isReady(pod.now) || past.isDeletedOnRequest(pod)) return undefined;
    const { replicas } = set.now.spec;
    const { minAvailable, maxUnavailable, selector } = budget;
    const minimum =
      minAvailable === undefined ? replicas - amountOf(maxUnavailable, replicas, Math.ceil) : amountOf(minAvailable, replicas, Math.ceil);
    const isCharged = (each: Life<Pod>): boolean => isEvicted(each) && isReady(each.deletion?.object ?? each.now);
    const left = past
      .all("Pod", pod)
      .filter((each) => selects(selector, each.now) && !isCharged(each) && past.seemsAvailable(each, 0)).length;
    return demand(left >= minimum, `its eviction leaves ${left} healthy pods, and the minimum is ${minimum}`);
  }),

  toleration: on("delete", "Pod", (pod, past) => {
    if (disruptionOf(pod.now) !== "DeletionByTaintManager") return undefined;
    const nodes = past.all("Node", pod).filter(({ now }) => now.metadata.name === pod.now.spec.nodeName);
    const taints = nodes.flatMap((node) => past.recent(node)).flatMap(({ spec }) => spec?.taints ?? []);
    const endMs = Math.min(...taints.filter(({ effect }) => effect === "NoExecute").map((taint) => toleratedUntilMs(pod.now, taint)));
    return demand(endMs <= past.nowMs, `it is evicted ${Math.round(endMs - past.nowMs)} ms before its toleration ends`);
  }),
} satisfies Record<string, Rule>;
