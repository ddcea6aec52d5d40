import type { DeviceClass, Node, ResourceClaim } from "../../../kube/api/index.ts";
import { equalJson, type Json, type KubeObject } from "../../../kube/meta/index.ts";
import type { PodInfo } from "../cycle/index.ts";

export type StorageKind =
  "persistentvolumes" | "persistentvolumeclaims" | "storageclasses" | "csinodes" | "csidrivers" | "csistoragecapacities";
/** An event in the cluster that may make a waiting pod schedulable. */
export type ClusterEvent =
  /** Pods that have a node. */
  | { readonly kind: "podAdded" | "podGone"; readonly pod: PodInfo }
  | { readonly kind: "podChanged"; readonly old: PodInfo; readonly pod: PodInfo }
  /** The waiting pod itself. */
  | { readonly kind: "updated"; readonly old: PodInfo; readonly pod: PodInfo }
  | { readonly kind: "nodeAdded" | "nodeGone"; readonly node: KubeObject }
  | { readonly kind: "nodeChanged"; readonly old: KubeObject; readonly node: KubeObject; readonly aspects: ReadonlySet<NodeAspect> }
  /** Added, or changed from `old`. */
  | { readonly kind: "storage"; readonly of: StorageKind; readonly object: KubeObject; readonly old?: KubeObject }
  /** A volume was detached from its node. */
  | { readonly kind: "detached" }
  | { readonly kind: "claim"; readonly claim: ResourceClaim; readonly old?: ResourceClaim }
  | { readonly kind: "deviceClass"; readonly deviceClass: DeviceClass; readonly old?: DeviceClass }
  | { readonly kind: "resourceSlice" }
  | { readonly kind: "namespace" }
  /** Pods may fit for any reason: after a failed binding, or at the request of a custom plugin. */
  | { readonly kind: "any" };
export type EventOf<Kind extends ClusterEvent["kind"]> = Extract<ClusterEvent, { kind: Kind }>;

export type NodeAspect = "labels" | "taints" | "allocatable" | "features";
export const areSame = (a: unknown, b: unknown): boolean => equalJson((a ?? null) as Json, (b ?? null) as Json);
/** What changed about a node that plugins look at. */
export function aspectsOf(old: KubeObject, now: KubeObject): ReadonlySet<NodeAspect> {
  const aspects = new Set<NodeAspect>();
  const [was, is] = [old as unknown as Node, now as unknown as Node];
  if (!areSame(old.metadata.labels, now.metadata.labels)) aspects.add("labels");
  if (!areSame(was.spec?.taints, is.spec?.taints) || !areSame(was.spec?.unschedulable, is.spec?.unschedulable)) aspects.add("taints");
  if (!areSame(was.status?.allocatable, is.status?.allocatable)) aspects.add("allocatable");
  if (!areSame(was.status?.declaredFeatures, is.status?.declaredFeatures)) aspects.add("features");
  return aspects;
}
