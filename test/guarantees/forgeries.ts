import type { Change, Kind } from "./checker/history.ts";
import type { RuleName } from "./checker/judge.ts";
import { HOST } from "./play/machines.ts";

type Forgery = (change: Change) => readonly Change[];

function withValue<T>(object: T, [key = "", ...rest]: readonly string[], value: unknown): T {
  const inner = (object as Record<string, unknown> | undefined)?.[key];
  return { ...object, [key]: rest.length === 0 ? value : withValue(inner, rest, value) };
}
const setting =
  (kind: Kind, path: string, value: unknown): Forgery =>
  (change) => [change.object.kind === kind ? { ...change, object: withValue(change.object, path.split("."), value) } : change];
const neverRemoving =
  (kind: Kind): Forgery =>
  (change) =>
    change.object.kind === kind && change.type === "DELETED" ? [] : [change];

const REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution";
const ALL_PODS_BY_HOST = { labelSelector: {}, topologyKey: HOST };
const PARTITION = "spec.updateStrategy.rollingUpdate.partition";

/** For each rule, an edit that makes correct histories break it. Most ask for something else than the controllers were asked for. */
export const FORGERIES: Readonly<Record<RuleName, Forgery>> = {
  "Deployment maxUnavailable": setting("Deployment", "spec.strategy.rollingUpdate", { maxSurge: 1, maxUnavailable: 0 }),
  "Deployment maxSurge": setting("Deployment", "spec.strategy.rollingUpdate.maxSurge", 0),
  "Deployment Recreate": setting("Deployment", "spec.strategy", { type: "Recreate" }),
  "Deployment paused": setting("Deployment", "spec.paused", true),
  minReadySeconds: setting("Deployment", "spec.minReadySeconds", 30),
  "DaemonSet maxUnavailable": setting("DaemonSet", "spec.updateStrategy.rollingUpdate.maxUnavailable", 0),
  "DaemonSet maxSurge": setting("DaemonSet", "spec.updateStrategy.rollingUpdate.maxSurge", 1),
  "ReplicaSet creates no surplus": setting("ReplicaSet", "spec.replicas", 3),
  "ReplicaSet deletes only surplus": setting("ReplicaSet", "spec.replicas", 1),
  "Job creates no surplus": setting("Job", "spec.parallelism", 1),
  "Job counts each pod once": setting("Job", "status.succeeded", 2),
  "CronJob Forbid": setting("Job", "status.conditions", []),
  "CronJob starts one Job for a time": setting("Job", "metadata.annotations", {
    "batch.kubernetes.io/cronjob-scheduled-timestamp": "noon",
  }),
  "StatefulSet creates in order": setting("StatefulSet", "spec.podManagementPolicy", "OrderedReady"),
  "StatefulSet deletes in order": setting("StatefulSet", "spec.replicas", 4),
  "StatefulSet keeps pods below the partition": setting("StatefulSet", PARTITION, 1),
  "StatefulSet restores pods below the partition": setting("StatefulSet", PARTITION, 1),
  "StatefulSet retains claims": setting("StatefulSet", "spec.persistentVolumeClaimRetentionPolicy.whenScaled", "Retain"),
  "disruption budget": setting("PodDisruptionBudget", "spec.minAvailable", 4),
  toleration: setting("Pod", "spec.tolerations", [{ key: "example.com/maintenance", tolerationSeconds: 30 }]),
  "node capacity": setting("Node", "status.allocatable.cpu", "500m"),
  "host port": setting("Pod", "spec.containers", [{ ports: [{ hostPort: 80, protocol: "TCP" }] }]),
  "node affinity": setting("Pod", `spec.affinity.nodeAffinity.${REQUIRED}.nodeSelectorTerms`, [
    { matchExpressions: [{ key: HOST, operator: "In", values: ["other"] }] },
  ]),
  "pod affinity": setting("Pod", `spec.affinity.podAffinity.${REQUIRED}`, [ALL_PODS_BY_HOST]),
  "pod anti-affinity": setting("Pod", `spec.affinity.podAntiAffinity.${REQUIRED}`, [ALL_PODS_BY_HOST]),
  "topology spread": setting("Pod", "spec.topologySpreadConstraints", [
    { ...ALL_PODS_BY_HOST, maxSkew: 1, whenUnsatisfiable: "DoNotSchedule" },
  ]),
  "only garbage is collected": neverRemoving("ConfigMap"),
  "an owner waits for blocking dependents": neverRemoving("Thing"),
  "a namespace goes last": neverRemoving("Pod"),
  "nothing is created in a removed namespace": (change) => [change.object.kind === "Namespace" ? { ...change, type: "DELETED" } : change],
  "an address is given once": neverRemoving("Service"),
  "a node port is given once": neverRemoving("Service"),
  "a volume is given once": setting("PersistentVolumeClaim", "spec.volumeName", "shared"),
  quota: setting("ResourceQuota", "spec.hard", { pods: "3" }),
};
