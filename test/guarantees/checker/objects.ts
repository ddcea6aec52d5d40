// The checker reads objects with its own functions, so that it shares no mistake with the controllers.
import type {
  ApiObject,
  DaemonSet,
  Deployment,
  Job,
  LabelSelector,
  Pod,
  PodSpec,
  ReplicaSet,
  StatefulSet,
} from "../../../src/kube/api/index.ts";
import { isKind } from "./history.ts";

export const isDeleting = (object: ApiObject): boolean => object.metadata.deletionTimestamp !== undefined;
export const hasEnded = (pod: Pod): boolean => pod.status?.phase === "Succeeded" || pod.status?.phase === "Failed";
export const isActive = (pod: Pod): boolean => !hasEnded(pod) && !isDeleting(pod);
const trueCondition = (pod: Pod, type: string) => pod.status?.conditions?.find((each) => each.type === type && each.status === "True");
export const isReady = (pod: Pod): boolean => trueCondition(pod, "Ready") !== undefined;
export const disruptionOf = (pod: Pod): string | undefined => trueCondition(pod, "DisruptionTarget")?.reason;
export const isAvailable = (pod: Pod, minReadySeconds: number | undefined, nowMs: number): boolean =>
  isActive(pod) &&
  isReady(pod) &&
  Date.parse(trueCondition(pod, "Ready")?.lastTransitionTime ?? "") + (minReadySeconds ?? 0) * 1_000 <= nowMs;

export const imageOf = (pod: { readonly spec?: PodSpec }): string => pod.spec?.containers[0]?.image ?? "";
export const ordinalOf = (object: ApiObject): number => Number(object.metadata.name.split("-").at(-1));
export const outcomeOf = (job: Job): string | undefined =>
  job.status?.conditions?.find(({ type, status }) => status === "True" && (type === "Complete" || type === "Failed"))?.type;
export const sum = (numbers: readonly number[]): number => numbers.reduce((a, b) => a + b, 0);

export const hasLabels = (object: ApiObject, labels: Readonly<Record<string, string>> = {}): boolean =>
  Object.entries(labels).every(([key, value]) => object.metadata.labels?.[key] === value);
export function selects(selector: LabelSelector | undefined, object: ApiObject): boolean {
  if (selector?.matchExpressions !== undefined) throw new Error("the checker cannot read matchExpressions");
  return selector !== undefined && hasLabels(object, selector.matchLabels);
}

/** Resolves a number or a percentage of `total`. */
export const amountOf = (value: number | string | undefined, total: number, round: (share: number) => number): number =>
  typeof value === "string" ? round((Number.parseInt(value, 10) * total) / 100) : (value ?? 0);
export function thousandthsOf(quantity: string | number = 0): number {
  const text = String(quantity);
  if (!/^\d+m?$/.test(text)) throw new Error(`the checker cannot read the quantity ${text}`);
  return Number.parseInt(text, 10) * (text.endsWith("m") ? 1 : 1_000);
}
export const milliCpuOf = (pod: Pod): number => sum(pod.spec.containers.map((each) => thousandthsOf(each.resources?.requests?.["cpu"])));

export type Workload = Deployment | DaemonSet | ReplicaSet | StatefulSet;
export const isWorkload = (object: ApiObject): object is Workload =>
  ["Deployment", "DaemonSet", "ReplicaSet", "StatefulSet"].includes(object.kind);
export const reportedAvailable = (workload: Workload): number =>
  (isKind(workload, "DaemonSet") ? workload.status?.numberAvailable : workload.status?.availableReplicas) ?? 0;
export const wantedOf = (workload: Workload): number =>
  (isKind(workload, "DaemonSet") ? workload.status?.desiredNumberScheduled : workload.spec.replicas) ?? 0;

/** Returns whether the status says that all pods are updated and available. */
export function isRolledOut(workload: Workload): boolean {
  const counts = [reportedAvailable(workload), ...podCountsOf(workload)];
  return workload.status?.observedGeneration === workload.metadata.generation && counts.every((count = 0) => count === wantedOf(workload));
}
function podCountsOf(workload: Workload): readonly (number | undefined)[] {
  if (isKind(workload, "DaemonSet")) return [workload.status?.updatedNumberScheduled];
  return isKind(workload, "ReplicaSet") ? [workload.status?.replicas] : [workload.status?.replicas, workload.status?.updatedReplicas];
}
