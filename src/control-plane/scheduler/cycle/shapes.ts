import type { Container, ContainerStatus, PodCondition, PodDisruptionBudget, PodSpec, PodStatus } from "../../../kube/api/index.ts";
import type { KubeObject } from "../../../kube/meta/index.ts";

/**
 * A pod as plugins see it, after the apiserver validated it: nothing here is checked again. Users' plugins are compiled against these types,
 * and call ours with pods of their own, so fields that kube/api narrows (to required ones, to certain texts) stay as wide as they were.
 */
export type Labels = Readonly<Record<string, string>>;
export type ResourceList = Readonly<Record<string, string>>;
type Wide<T, Fields extends keyof T> = Partial<Pick<T, Fields>>;

export interface ContainerShape extends Wide<Container, "image" | "restartPolicy" | "resources"> {
  readonly name: string;
  readonly ports?: readonly { readonly hostPort?: number; readonly hostIP?: string; readonly protocol?: string }[];
  readonly restartPolicyRules?: readonly { readonly action?: string }[];
}
export interface TolerationShape {
  readonly key?: string;
  readonly operator?: string;
  readonly value?: string;
  readonly effect?: string;
}
export interface VolumeShape {
  readonly name: string;
  readonly persistentVolumeClaim?: { readonly claimName: string; readonly readOnly?: boolean };
  readonly ephemeral?: object;
  readonly image?: { readonly reference?: string };
  readonly [source: string]: unknown;
}
type SameInSpec =
  | "nodeName"
  | "schedulerName"
  | "priority"
  | "nodeSelector"
  | "hostNetwork"
  | "affinity"
  | "topologySpreadConstraints"
  | "overhead"
  | "resources"
  | "schedulingGates";
export interface PodSpecShape extends Wide<PodSpec, SameInSpec> {
  readonly preemptionPolicy?: string;
  readonly tolerations?: readonly TolerationShape[];
  readonly containers?: readonly ContainerShape[];
  readonly initContainers?: readonly ContainerShape[];
  readonly volumes?: readonly VolumeShape[];
  readonly resourceClaims?: readonly object[];
}
export interface ContainerStatusShape extends Wide<ContainerStatus, "resources" | "allocatedResources"> {
  readonly name: string;
}
export interface PodStatusShape extends Wide<PodStatus, "nominatedNodeName" | "startTime"> {
  readonly phase?: string;
  readonly conditions?: readonly Pick<PodCondition, "type" | "status" | "reason" | "message">[];
  readonly containerStatuses?: readonly ContainerStatusShape[];
  readonly initContainerStatuses?: readonly ContainerStatusShape[];
  readonly allocatedResources?: ResourceList;
  readonly resources?: { readonly requests?: ResourceList };
  readonly resourceClaimStatuses?: readonly object[];
}
export interface BudgetShape {
  readonly spec?: PodDisruptionBudget["spec"];
  readonly status?: Wide<PodDisruptionBudget["status"], "disruptionsAllowed" | "disruptedPods">;
}

export const podSpec = (object: KubeObject): PodSpecShape => (object["spec"] ?? {}) as unknown as PodSpecShape;
export const podStatus = (object: KubeObject): PodStatusShape => (object["status"] ?? {}) as unknown as PodStatusShape;
