import type { Pod, ResourceRequirements } from "../../../kube/api/index.js";

/** One run of a container, as the runtime tells of it. */
export interface ContainerRun {
  readonly id: string;
  readonly sandboxId: string;
  /** Runs of the same container before it. */
  readonly attempt: number;
  /** Runs before it that ended soon: each doubles the pause before the next. */
  readonly crashes: number;
  /** It was started because all containers of the pod had to run again. */
  readonly isWithAll: boolean;
  /** The last demand for that which was known when it was planned; 0: none. Releases before 0.4.0 did not note it. */
  readonly knownAllMs: number | undefined;
  readonly state: "running" | "exited";
  readonly startedMs: number;
  readonly finishedMs: number;
  readonly exitCode: number;
  readonly reason: string;
  /** Its termination message. */
  readonly message: string;
  readonly image: string;
  readonly imageId: string;
  /** As the pod named it when the run began. */
  readonly requestedImage: string;
  /** Paths of mounts that are read-only with all that is mounted below them. */
  readonly readOnlyBelow: readonly string[];
  readonly user: { readonly uid: number; readonly gid: number; readonly supplementalGroups: readonly number[] } | undefined;
}
export interface ObservedSandbox {
  readonly id: string;
  readonly attempt: number;
  readonly isReady: boolean;
  readonly ips: readonly string[];
}
/** Why a container is not started yet. */
export interface Refusal {
  readonly reason: string;
  readonly message: string;
  readonly retryMs: number;
}
export interface ProbeResults {
  readonly isStarted: boolean;
  readonly isReady: boolean;
  readonly failed: "liveness" | "startup" | undefined;
}
/** Why something was refused, as the status tells it. */
export interface Refused {
  readonly reason: string;
  readonly message: string;
}
/** How far the pod's containers have what the node gave them. */
export interface ResizeView {
  /** What each run was told to keep to, by container id; no entry: what the pod says. */
  readonly applied: ReadonlyMap<string, ResourceRequirements>;
  /** The same of the resources of the whole pod. */
  readonly appliedWhole: ReadonlyMap<string, ResourceRequirements>;
  /** The group of the whole pod may still allow what the pod had before. */
  readonly isGroupBehind: boolean;
  /** Why the pod has not got what it asks for by now. */
  readonly pending: Refused | undefined;
  /** Why the runtime could not change a container, or the node the group. */
  readonly error: string | undefined;
}
/** The node itself ends the pod: something is short, or the file that described it is gone. */
export type NodeEnd =
  /** `isDisruption`: it is the node that is short, and not the pod that took too much. */
  ({ readonly kind: "evicted"; readonly isDisruption: boolean } & Refused) | { readonly kind: "removed" };
/** All that a pod's plan depends on, besides the pod. */
export interface Observed {
  /** Written before container ids: "containerd". */
  readonly runtime: string;
  readonly hostIps: readonly string[];
  /** The newest one. */
  readonly sandbox: ObservedSandbox | undefined;
  /** By name, the newest run first. */
  readonly runs: ReadonlyMap<string, readonly ContainerRun[]>;
  /** By name; "" is the pod's sandbox or its volumes. */
  readonly refusals: ReadonlyMap<string, Refusal>;
  /** By container id; no entry for those without probes. */
  readonly probes: ReadonlyMap<string, ProbeResults>;
  readonly resize: ResizeView;
  /** The node does not take the pod. */
  readonly rejection: Refused | undefined;
  readonly end: (NodeEnd & { readonly graceSeconds: number }) | undefined;
  readonly operations: Operations;
  /** The API has no such pod any more, or another one of that name. */
  readonly isGone: boolean;
  /** The API was told that the pod has ended here. */
  readonly isReleased: boolean;
}
/** What is under way for the pod and must not be begun again. */
export interface Operations {
  readonly isSandboxBusy: boolean;
  /** The container that is being started, its hook included. */
  readonly starting: string | undefined;
  /** Its image is still on its way: a pod that ends does not wait for that. */
  readonly isPulling: boolean;
  /** Ids of containers that are being stopped, and the seconds that each was given. */
  readonly stopping: ReadonlyMap<string, number>;
  /** Ids of containers whose limits are being changed, and that of the sandbox while its group's are. */
  readonly resizing: ReadonlySet<string>;
}

export interface PodEvent {
  readonly type: "Normal" | "Warning";
  readonly reason: string;
  readonly message: string;
  readonly container?: string;
}
export type PodAction =
  | { readonly kind: "makeSandbox"; readonly attempt: number }
  | { readonly kind: "stopSandbox"; readonly id: string }
  | ({ readonly kind: "start"; readonly container: string } & Pick<ContainerRun, "attempt" | "crashes" | "isWithAll" | "knownAllMs">)
  | { readonly kind: "stop"; readonly container: string; readonly id: string; readonly graceSeconds: number; readonly message: string }
  /** The container goes on with other limits. */
  | { readonly kind: "resize"; readonly container: string; readonly id: string }
  /** All containers have their new limits: the group of the pod gets its own. `id`: of the sandbox. */
  | { readonly kind: "resizeGroup"; readonly id: string }
  /** Told once for each key. */
  | { readonly kind: "tell"; readonly key: string; readonly event: PodEvent }
  /** The API may forget the pod. */
  | { readonly kind: "release" }
  /** Nothing runs, and nothing is left to be told: everything of the pod can go. */
  | { readonly kind: "cleanUp" };

export interface PodPlan {
  /** What the API should say; undefined: wait, a better one follows soon. */
  readonly status: Pod["status"] | undefined;
  readonly actions: readonly PodAction[];
  /** Plan again at this time at the latest. */
  readonly wakeMs: number | undefined;
}
