import type { Pod } from "../../../kube/api/index.ts";
import { formatQuantity, quantityOf } from "../../../kube/meta/index.ts";
import { containersOf, isCritical, wholeOf } from "../config/index.ts";
import { diskBytesOf, loadOf, type MachineState, type PodLoad } from "../usage/index.ts";
import { DISK_SHARE_MIN, IMAGES_SHARE_MIN, INODES_SHARE_MIN, MEMORY_BYTES_MIN, PROCESSES_SHARE_MIN } from "./limits.ts";

export type PressureType = "MemoryPressure" | "DiskPressure" | "PIDPressure";
/** What a node is short of. */
export interface Pressure {
  readonly type: PressureType;
  readonly resource: "memory" | "ephemeral-storage" | "inodes" | "pids";
  readonly threshold: number;
  readonly available: number;
}

/** The kubelet's names for what is short. */
export const SIGNALS = {
  memory: "memory.available",
  "ephemeral-storage": "nodefs.available",
  inodes: "nodefs.inodesFree",
  pids: "pid.available",
} as const satisfies Record<Pressure["resource"], string>;

export function pressuresOf({ machine, imagesDisk }: MachineState): readonly Pressure[] {
  const { disk } = machine;
  const all: readonly Pressure[] = [
    { type: "MemoryPressure", resource: "memory", threshold: MEMORY_BYTES_MIN, available: machine.availableBytes },
    { type: "DiskPressure", resource: "ephemeral-storage", threshold: disk.capacityBytes * DISK_SHARE_MIN, available: disk.availableBytes },
    {
      type: "DiskPressure",
      resource: "ephemeral-storage",
      threshold: imagesDisk.capacityBytes * IMAGES_SHARE_MIN,
      available: imagesDisk.availableBytes,
    },
    // Some file systems count none.
    { type: "DiskPressure", resource: "inodes", threshold: disk.inodes * INODES_SHARE_MIN, available: disk.inodesFree },
    {
      type: "PIDPressure",
      resource: "pids",
      threshold: machine.processesMax * PROCESSES_SHARE_MIN,
      available: machine.processesMax - machine.processes,
    },
  ];
  return all.filter(({ threshold, available }) => available < threshold);
}

interface Candidate {
  readonly load: PodLoad;
  readonly usedBytes: number;
  readonly requestedBytes: number;
}
const requestOf = (pod: Pod, resource: string): number =>
  containersOf(pod).reduce((sum, { resources }) => sum + wholeOf(resources?.requests?.[resource]), 0);
const excessOf = ({ usedBytes, requestedBytes }: Candidate): number => usedBytes - requestedBytes;

/** The pod that has to go first: one that uses more than it asked for, the least important, the greediest. */
export function victimOf({ resource }: Pressure, pods: readonly PodLoad[]): PodLoad | undefined {
  const isDisk = resource === "ephemeral-storage" || resource === "inodes";
  const candidates = pods
    .filter(({ pod, containers }) => containers.length > 0 && !isCritical(pod))
    .map((load): Candidate => {
      const usedBytes = isDisk ? diskBytesOf(load) : loadOf(load).workingSetBytes;
      return { load, usedBytes, requestedBytes: requestOf(load.pod, isDisk ? "ephemeral-storage" : "memory") };
    });
  const order = (a: Candidate, b: Candidate): number =>
    Number(excessOf(b) > 0) - Number(excessOf(a) > 0) ||
    (a.load.pod.spec.priority ?? 0) - (b.load.pod.spec.priority ?? 0) ||
    excessOf(b) - excessOf(a);
  return candidates.sort(order)[0]?.load;
}
export function victimText({ resource, threshold, available }: Pressure, load: PodLoad): string {
  const amount = (value: number): string =>
    formatQuantity(quantityOf(BigInt(Math.round(value)), 0, resource === "pids" || resource === "inodes" ? "DecimalSI" : "BinarySI"));
  const head = `The node was low on resource: ${resource}. Threshold quantity: ${amount(threshold)}, available: ${amount(available)}. `;
  if (resource !== "memory" && resource !== "ephemeral-storage") return head;
  const parts = load.containers.flatMap((c) => {
    const used = resource === "memory" ? c.workingSetBytes : c.diskBytes + c.logBytes;
    const asked = containersOf(load.pod).find(({ name }) => name === c.name)?.resources?.requests?.[resource] ?? "0";
    if (used <= wholeOf(asked)) return [];
    return [`Container ${c.name} was using ${amount(used)}, request is ${asked}, has larger consumption of ${resource}. `];
  });
  return `${head}${parts.join("")}`;
}

/** Whether a node that is short of something takes a pod; undefined: it does. */
export function refuseUnder(pressures: readonly PressureType[], pod: Pod): string | undefined {
  if (pressures.length === 0 || isCritical(pod)) return undefined;
  // Memory is kept for pods that asked for some.
  if (pressures.every((type) => type === "MemoryPressure") && pod.status?.qosClass !== "BestEffort") return undefined;
  return `The node had condition: [${pressures.join(" ")}]. `;
}
