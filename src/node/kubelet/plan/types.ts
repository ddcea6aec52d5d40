import type { Pod, ResourceRequirements, ResourceStatus } from "../../../kube/api/index.ts";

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
  /** The time of the last restart of all containers that was known when this run was planned, or 0. Releases before 0.4.0 did not record it. */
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
  readonly recursiveReadOnlyPaths: readonly string[];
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
  /** Holds the pod-level resources that were applied with each run, by container ID. */
  readonly appliedWhole: ReadonlyMap<string, ResourceRequirements>;
  /** The pod's cgroup may still have the limits from before a resize. */
  readonly isGroupBehind: boolean;
  /** Why the pod has not got what it asks for by now. */
  readonly pending: Refused | undefined;
  /** If set, this explains why a container or the pod's cgroup could not be resized. */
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
  /** Holds the health of the allocated devices, by container name. */
  readonly deviceHealth: ReadonlyMap<string, readonly ResourceStatus[]>;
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
  /** Holds the IDs of containers that are being resized, and the sandbox's ID while the pod's cgroup is. */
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
  /** Resizes the pod's cgroup once all containers have their new limits. `id` is the sandbox's ID. */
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
