import type { Pod, StatefulSet, StatefulSetStatus } from "../../../kube/api/index.ts";
import { minOf } from "../../../lib/base/index.ts";
import { scaled } from "../shared/int-or-string.ts";
import { availableInMs, isAvailable, isBeingDeleted, isOver, isReady } from "../shared/pods.ts";
import { REVISION_HASH } from "../shared/revisions.ts";
import { firstOrdinal, isWanted, mendedLabels, ordinalOf, replicasOf, wantedOrdinals } from "./identity.ts";

export interface Observed {
  readonly set: StatefulSet;
  readonly pods: readonly Pod[];
  /** Names of the revisions that are rolled out, and to be. */
  readonly current: string;
  readonly update: string;
  readonly collisions: number;
  readonly nowMs: number;
}
export type Action =
  | { readonly kind: "create"; readonly ordinal: number; readonly revision: "current" | "update" }
  | { readonly kind: "delete"; readonly pod: Pod }
  /** Repairs the labels and claims of an existing pod. */
  | {
      readonly kind: "mend";
      readonly pod: Pod;
      readonly labels: Readonly<Record<string, string>> | undefined;
      readonly assignsOwners: boolean;
    }
  /** The pod is terminating. It keeps its place, because that decides which pods share a batch. */
  | { readonly kind: "wait" };
export interface Phase {
  readonly actions: readonly Action[];
  /** If this is true, the actions run in batches of 1, 2, 4 and so on, and each batch is finished despite an error. */
  readonly isBatched: boolean;
}
interface Plan {
  /** These run in order until one fails. */
  readonly phases: readonly Phase[];
  readonly requeueAfterMs: number | undefined;
}
const isRolling = (set: StatefulSet): boolean => (set.spec.updateStrategy.type ?? "RollingUpdate") === "RollingUpdate";
const revisionOf = (pod: Pod): string => pod.metadata.labels?.[REVISION_HASH] ?? "";
/** Below the partition pods stay as they were. */
function usesCurrent(set: StatefulSet, ordinal: number): boolean {
  const { rollingUpdate } = set.spec.updateStrategy;
  const below = rollingUpdate === undefined ? (isRolling(set) ? (set.status?.currentReplicas ?? 0) : 0) : (rollingUpdate.partition ?? 0);
  return ordinal < firstOrdinal(set) + below;
}

/** Creates pods in order, each when the previous one is available; with the policy Parallel, all at once. */
export function plan(observed: Observed): Plan {
  const { set, nowMs } = observed;
  const isOrdered = set.spec.podManagementPolicy !== "Parallel";
  const seconds = set.spec.minReadySeconds ?? 0;
  const healthy = (pod: Pod | undefined): boolean =>
    pod !== undefined && pod.status?.phase === "Running" && isAvailable(pod, seconds, nowMs) && !isBeingDeleted(pod);
  const byOrdinal = new Map(observed.pods.map((p) => [ordinalOf(set, p.metadata.name), p]));
  const ordinals = wantedOrdinals(set);
  const condemned = [...byOrdinal]
    .filter(([n]) => n >= 0 && !isWanted(set, n))
    .sort(([a], [b]) => b - a)
    .map(([, p]) => p);
  const waits = observed.pods.filter((p) => isReady(p) && !isAvailable(p, seconds, nowMs)).map((p) => availableInMs(p, seconds, nowMs));
  const requeueAfterMs = waits.length === 0 ? undefined : Math.max(50, minOf(waits));
  if (isBeingDeleted(set)) return { phases: [], requeueAfterMs: undefined };

  const replicas = ordinals.map((n) => byOrdinal.get(n));
  const tend = (ordinal: number): Action => {
    const pod = byOrdinal.get(ordinal);
    if (pod === undefined) return { kind: "create", ordinal, revision: usesCurrent(set, ordinal) ? "current" : "update" };
    if (isOver(pod)) return deletionOf(pod);
    const assignsOwners = !isOrdered || healthy(pod) || pod.status?.phase === "Pending";
    return { kind: "mend", pod, labels: isBeingDeleted(pod) ? undefined : mendedLabels(set, pod), assignsOwners };
  };
  const phaseOf = (actions: readonly Action[]): Phase => ({ actions, isBatched: !isOrdered });
  const blocking = isOrdered ? replicas.findIndex((pod) => !healthy(pod)) : -1;
  if (blocking >= 0) return { phases: [phaseOf(ordinals.slice(0, blocking + 1).map(tend))], requeueAfterMs };
  const mayUpdate = isRolling(set) && !(isOrdered && condemned.length > 0);
  const phases = [
    phaseOf(ordinals.map(tend)),
    // All claims get their owners first, so that the retention policy also holds for a pod that is evicted before its turn.
    phaseOf(condemned.map((pod) => ({ kind: "mend", pod, labels: undefined, assignsOwners: true }))),
    phaseOf(isOrdered ? nextRemoval(condemned, healthy) : condemned.map(deletionOf)),
    { actions: mayUpdate ? updates(observed, replicas, healthy) : [], isBatched: false },
  ];
  return { phases, requeueAfterMs };
}
const deletionOf = (pod: Pod): Action => (isBeingDeleted(pod) ? { kind: "wait" } : { kind: "delete", pod });
/** An unhealthy pod is deleted only if all lower ones are healthy, because they may still need its data. */
function nextRemoval([highest, ...lower]: readonly Pod[], healthy: (pod: Pod) => boolean): readonly Action[] {
  return highest !== undefined && (healthy(highest) || lower.every(healthy)) ? [deletionOf(highest)] : [];
}
/** Replaces old pods from the last one down to the partition, as many at a time as may be unavailable. */
function updates(
  { set, update }: Observed,
  replicas: readonly (Pod | undefined)[],
  healthy: (pod: Pod | undefined) => boolean,
): readonly Action[] {
  const { partition = 0, maxUnavailable = 1 } = set.spec.updateStrategy.rollingUpdate ?? {};
  const budget = Math.max(1, scaled(maxUnavailable, replicasOf(set), "down")) - replicas.filter((pod) => !healthy(pod)).length;
  const outdated = replicas
    .slice(partition)
    .filter((pod): pod is Pod => pod !== undefined && !isBeingDeleted(pod) && !isOver(pod) && revisionOf(pod) !== update)
    .reverse();
  // Replacing an unavailable pod costs no availability, and the update may be what fixes it. Only the policy Parallel gets here with one.
  const unavailable = outdated.filter((pod) => !healthy(pod));
  return [...unavailable, ...outdated.filter(healthy).slice(0, Math.max(0, budget))].map(deletionOf);
}

interface Counted extends Observed {
  /** Made in this look, so not among the pods yet. */
  readonly created: readonly { readonly revision: string }[];
}
export function statusOf({ set, pods, current, update, collisions, nowMs, created }: Counted): StatefulSetStatus {
  const mine = pods.filter((p) => ordinalOf(set, p.metadata.name) >= 0);
  const living = [...mine.filter((p) => !isBeingDeleted(p)).map(revisionOf), ...created.map((c) => c.revision)];
  const ready = mine.filter((p) => p.status?.phase === "Running" && isReady(p));
  const n = {
    replicas: mine.length + created.length,
    ready: ready.length,
    available: ready.filter((p) => isAvailable(p, set.spec.minReadySeconds ?? 0, nowMs)).length,
    current: living.filter((r) => r === current).length,
    updated: living.filter((r) => r === update).length,
  };
  const wanted = replicasOf(set);
  const isDone = n.updated === wanted && n.ready === wanted && n.replicas === wanted;
  const count = (name: string, value: number): object => (value === 0 ? {} : { [name]: value });
  return {
    ...(set.metadata.generation === undefined ? {} : { observedGeneration: set.metadata.generation }),
    replicas: n.replicas,
    ...count("readyReplicas", n.ready),
    ...count("currentReplicas", isDone ? n.updated : n.current),
    ...count("updatedReplicas", n.updated),
    currentRevision: isDone ? update : current,
    updateRevision: update,
    collisionCount: collisions,
    ...(set.status?.conditions === undefined ? {} : { conditions: set.status.conditions }),
    availableReplicas: n.available,
  };
}
