import type * as api from "../../../src/kube/api/index.ts";

/** The kinds that a history holds. A Thing is a custom object. */
export interface Kinds {
  ConfigMap: api.ConfigMap;
  CronJob: api.CronJob;
  DaemonSet: api.DaemonSet;
  Deployment: api.Deployment;
  Job: api.Job;
  Namespace: api.Namespace;
  Node: api.Node;
  PersistentVolume: api.PersistentVolume;
  PersistentVolumeClaim: api.PersistentVolumeClaim;
  Pod: api.Pod;
  PodDisruptionBudget: api.PodDisruptionBudget;
  ReplicaSet: api.ReplicaSet;
  ResourceQuota: api.ResourceQuota;
  Service: api.Service;
  StatefulSet: api.StatefulSet;
  Thing: api.ApiObject;
}
export type Kind = keyof Kinds;

/** One watch event. Its revision is the object's resourceVersion. */
export interface Change<T = api.ApiObject> {
  readonly type: "ADDED" | "MODIFIED" | "DELETED";
  readonly object: T;
  /** The wall time at which the event arrived. The write happened no later. */
  readonly atMs: number;
}
export interface History {
  readonly changes: readonly Change[];
  /** The UIDs of the objects that the user deleted. All other deletions are the cluster's. */
  readonly deletedByUser: readonly string[];
  /** A controller may act on a state that ended this long ago. */
  readonly lagMs: number;
  readonly isOfKubernetes?: boolean;
}

export const revisionOf = (object: api.ApiObject): number => Number(object.metadata.resourceVersion);
/** Many histories share a cluster. Each has a namespace, and names its cluster-scoped objects `NAMESPACE.NAME`. */
export const scopeOf = ({ metadata }: api.ApiObject): string => metadata.namespace ?? metadata.name.split(".")[0] ?? "";
export const isKind = <K extends Kind>(object: api.ApiObject, kind: K): object is Kinds[K] => object.kind === kind;
