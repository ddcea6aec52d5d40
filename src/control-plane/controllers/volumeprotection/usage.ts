import type { PersistentVolumeClaim, PersistentVolumeClaimStatus, Pod } from "../../../kube/api/index.ts";
import { controllerOf } from "../../../kube/client/index.ts";
import { claimOf } from "../shared/indexes.ts";
import { conditionOf, isBeingDeleted, isOver } from "../shared/pods.ts";

const UNUSED = { type: "Unused", status: "True", reason: "NoPodsUsingPVC", message: "No pods are currently referencing this PVC" } as const;
const USED = { type: "Unused", status: "False", reason: "PodUsingPVC", message: "A pod is currently referencing this PVC" } as const;

/** Returns whether the pod has finished, or is being deleted and runs no container. */
export function isTerminated(pod: Pod): boolean {
  if (isOver(pod)) return true;
  if (!isBeingDeleted(pod)) return false;
  const { initContainerStatuses = [], containerStatuses = [], ephemeralContainerStatuses = [] } = pod.status ?? {};
  return [...initContainerStatuses, ...containerStatuses, ...ephemeralContainerStatuses].every(
    ({ state }) => state?.terminated !== undefined || state?.waiting !== undefined,
  );
}

/** Unlike for the finalizer, a pod without a node counts, and a finished one does not. */
const referencesClaim = (pod: Pod, claim: PersistentVolumeClaim): boolean =>
  !isTerminated(pod) &&
  (pod.spec.volumes ?? []).some(
    (volume) =>
      claimOf(pod, volume) === claim.metadata.name && (volume.ephemeral === undefined || controllerOf(claim)?.uid === pod.metadata.uid),
  );

/** Returns the status with a new condition Unused, or undefined if nothing is to be written. */
export function planUsage(claim: PersistentVolumeClaim, pods: readonly Pod[], now: string): PersistentVolumeClaimStatus | undefined {
  // A write to an unbound PVC would conflict with those that bind it.
  if (isBeingDeleted(claim) || claim.status?.phase !== "Bound") return undefined;
  const usage = pods.some((pod) => referencesClaim(pod, claim)) ? USED : UNUSED;
  const { conditions = [] } = claim.status;
  const existing = conditionOf(conditions, usage.type);
  if (existing?.status === usage.status) return undefined;
  const condition = { ...usage, lastProbeTime: null, lastTransitionTime: now };
  return {
    ...claim.status,
    conditions: existing === undefined ? [...conditions, condition] : conditions.with(conditions.indexOf(existing), condition),
  };
}
