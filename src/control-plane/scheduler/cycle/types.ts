import type { AllocationResult, ContainerExtendedResourceRequest, DeviceRequest, ResourceClaim } from "../../../kube/api/index.ts";
import type { Amounts } from "./amounts.ts";
import type { Cluster } from "./cluster.ts";
import type { NodeInfo } from "./node-info.ts";
import type { PodInfo } from "./pod-info.ts";

/** Why a pod cannot go to a node. */
export interface Rejection {
  readonly plugin: string;
  /** Fewer pods on the node could help. */
  readonly canPreempt: boolean;
  readonly reasons: readonly string[];
}
export const isRejection = (x: FilterStage | Rejection | undefined): x is Rejection => x !== undefined && "reasons" in x;

/** Writes that are needed before the binding, so that the pod's volumes are available on its node. */
export type BeforeBinding =
  | { readonly kind: "bindVolume"; readonly volume: string; readonly namespace: string; readonly claim: string }
  | { readonly kind: "provision"; readonly namespace: string; readonly claim: string; readonly node: string };
/** A claim that the pod will use. Without an allocation it has its devices already, and the pod shares them. */
export interface Reservation {
  readonly kind: "reserve";
  readonly namespace: string;
  readonly claim: string;
  /** The claim's, or the pod's if the claim is still to be made. Absent: of plugins written before there was one. */
  readonly uid?: string;
  readonly allocation: AllocationResult | undefined;
  /** The claim is still to be made. */
  readonly extended?: ExtendedRequests;
}
/** Devices for extended resources that DeviceClasses stand for, and which container uses which of them. */
export interface ExtendedRequests {
  readonly requests: readonly DeviceRequest[];
  readonly mappings: readonly ContainerExtendedResourceRequest[];
}
export type Preparation = BeforeBinding | Reservation;

/** Finds devices for the claims of pods. */
export interface Devices {
  /** Returns undefined for a pod without claims, and a text for one that can run nowhere yet. */
  start(pod: PodInfo): DeviceSearch | string | undefined;
  /** A DeviceClass stands for this extended resource. */
  isDevice(resource: string): boolean;
  /** Counts the devices that stand for this extended resource, for scores. Undefined: no DeviceClass does. */
  counterOf(resource: string): ((node: NodeInfo) => DeviceCount) | undefined;
}
export interface DeviceCount {
  readonly offered: number;
  readonly taken: number;
}
export interface DeviceSearch {
  /** What has to be written before the pod runs there; a text: why it cannot. */
  on(node: NodeInfo): readonly Reservation[] | string;
  /** The claims offer alternatives, so nodes differ in what the pod would get. */
  readonly hasAlternatives: boolean;
  scoreOn(node: NodeInfo): number;
  /** After a search without success. */
  readonly releasable: Release | undefined;
}
/** A claim whose devices, or which itself, has to go so that the pod can get others. */
export interface Release {
  readonly kind: "deallocate" | "delete";
  readonly claim: ResourceClaim;
}

/** A plugin's filter for one pod. Everything that is equal for all nodes is already computed. */
export interface FilterStage {
  /** Only these nodes are looked at. */
  readonly nodes?: ReadonlySet<string>;
  filter(node: NodeInfo): Rejection | undefined;
  /** Like `filter` for the node in this slot, but using only the cluster's tables, because it runs for thousands of nodes. */
  filterAt?(slot: number): Rejection | undefined;
  /** The result does not depend on other pods. */
  readonly isStatic?: true;
  /** Like `filter`, with these used amounts and number of pods. Only if nothing else about other pods matters. */
  filterUsed?(node: NodeInfo, used: Amounts, pods: number): Rejection | undefined;
  /** Equal for all stages with the same verdict on the same node and used amounts. */
  readonly usedKey?: string;
  /** Reports a pod that is added or removed in a trial: nominated pods, preemption. */
  addPod?(pod: PodInfo, node: NodeInfo): void;
  removePod?(pod: PodInfo, node: NodeInfo): void;
  /** Returns a copy for a trial, which addPod and removePod may change. Absent if they change nothing. */
  copy?(): FilterStage;
  beforeBinding?(node: NodeInfo): readonly BeforeBinding[];
  reservations?(node: NodeInfo): readonly Reservation[];
  /** After no node fitted. */
  release?(): Release | undefined;
}
/** A plugin's score for one pod over the nodes that passed. */
export interface ScoreStage {
  score(node: NodeInfo): number;
  /** Brings all scores to 0..100, in place; they are in the order of the nodes. */
  normalize?(scores: number[]): void;
}

/** One rule about where a pod may or should run. Synchronous and without side effects: a cycle can be repeated and explained. */
export interface CyclePlugin {
  readonly name: string;
  /** Returns undefined if the plugin does not apply to this pod. A rejection applies to all nodes. */
  startFilter?(pod: PodInfo, cluster: Cluster): FilterStage | Rejection | undefined;
  startScore?(pod: PodInfo, cluster: Cluster, nodes: readonly NodeInfo[]): ScoreStage | undefined;
  /**
   * Replaces `startScore` for a plugin that uses the cluster's tables: writes the scores of the nodes in these slots, from 0 to 100, over
   * zeros. Returns false if the plugin does not apply.
   */
  scoreAll?(pod: PodInfo, cluster: Cluster, slots: Int32Array, scores: Float64Array): boolean;
  /** Identifies a rule whose scores depend only on a node's table row and the pod's requests. They are cached until the row changes. */
  readonly rowRule?: string;
}
/** A plugin and how much its score weighs; 0: it is not asked for scores. */
export interface WeightedPlugin {
  readonly plugin: CyclePlugin;
  readonly weight: number;
}

/** A plugin's stage under its name. */
export interface NamedStage {
  readonly name: string;
  readonly stage: FilterStage;
}
/** All filters of one pod, started. */
export interface Filters {
  readonly stages: readonly NamedStage[];
  /** If set, only these nodes are considered. `narrowedBy` names the plugins that decided so. */
  readonly only: ReadonlySet<string> | undefined;
  readonly narrowedBy: readonly string[];
}
export interface CycleOptions {
  readonly plugins: readonly WeightedPlugin[];
  /** The search ends when this share of the nodes was found feasible; 0: it depends on the number of nodes. */
  readonly percentageOfNodes: number;
  readonly start: number;
  /** In [0, bound): decides between equal scores. */
  readonly below: (bound: number) => number;
}
