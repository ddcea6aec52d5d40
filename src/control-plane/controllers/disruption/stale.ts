import type { Pod } from "../../../kube/api/index.ts";
import { msOf } from "../../../kube/client/index.ts";
import { conditionOf, isBeingDeleted, isOver } from "../shared/pods.ts";

/** A pod that was to be disrupted and still runs after this time stays. Source: the disruption controller. */
const STALE_MS = 120_000;
export const TARGET = "DisruptionTarget";
/** Condition reason that kubelets write. Such a pod may take any time to terminate, so the condition never becomes stale. */
const BY_KUBELET = "TerminationByKubelet";

/** When the announcement that a pod would be disrupted came to nothing, in milliseconds from now; undefined: there is none. */
export function staleInMs(pod: Pod, nowMs: number): number | undefined {
  const target = conditionOf(pod.status?.conditions, TARGET);
  if (target?.status !== "True" || target.reason === BY_KUBELET || isBeingDeleted(pod) || isOver(pod)) return undefined;
  return Math.max(0, (msOf(target.lastTransitionTime) ?? 0) + STALE_MS - nowMs);
}
