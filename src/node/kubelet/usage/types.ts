import type { Pod } from "../../../kube/api/index.ts";

/** Processor and memory of one thing. */
export interface Load {
  /** Since it began. */
  readonly cpuNanos: number;
  /** What it used of the processors lately: a thousand million is one of them. */
  readonly cpuNanoCores: number;
  readonly workingSetBytes: number;
  readonly rssBytes: number;
}
export interface ContainerLoad extends Load {
  readonly id: string;
  readonly name: string;
  readonly image: string;
  readonly startedMs: number;
  /** Its own layer, without its image. */
  readonly diskBytes: number;
  readonly inodes: number;
  readonly logBytes: number;
}
export interface VolumeSize {
  readonly name: string;
  readonly bytes: number;
  readonly inodes: number;
}
export interface PodLoad {
  readonly pod: Pod;
  readonly containers: readonly ContainerLoad[];
  /** Those on the node's disk that live as long as the pod. */
  readonly volumes: readonly VolumeSize[];
}
export interface DiskState {
  readonly capacityBytes: number;
  readonly availableBytes: number;
  readonly inodes: number;
  readonly inodesFree: number;
}
export interface MachineLoad extends Omit<Load, "rssBytes"> {
  readonly memoryBytes: number;
  readonly availableBytes: number;
  readonly bootMs: number;
  /** Where pods write. */
  readonly disk: DiskState;
  readonly processes: number;
  readonly processesMax: number;
}
export interface MachineState {
  readonly machine: Omit<MachineLoad, "cpuNanoCores">;
  /** Where images are. */
  readonly imagesDisk: DiskState;
}
/** What a node and its pods use, at one moment. */
export interface NodeLoad {
  readonly atMs: number;
  readonly nodeName: string;
  readonly cpus: number;
  readonly machine: MachineLoad;
  readonly images: { readonly usedBytes: number; readonly disk: DiskState };
  readonly pods: readonly PodLoad[];
}
