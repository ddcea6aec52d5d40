import type { Pod } from "../../../kube/api/index.ts";
import { secondsText } from "../../../kube/meta/index.ts";
import type { GroupPressure, Pressure } from "../../../lib/host/cgroups/index.ts";
import type { KernelDetails } from "./details.ts";
import type { ContainerLoad, DiskState, Load, NodeLoad, PodLoad } from "./types.ts";

/** The document of /stats/summary, which metrics servers and `kubectl` plugins read. */
export function summaryOf({ atMs, nodeName, machine, images, pods }: NodeLoad, details: Pick<KernelDetails, "pressure">): object {
  const time = secondsText(atMs);
  const diskOf = (disk: DiskState, usedBytes: number) => ({
    time,
    availableBytes: disk.availableBytes,
    capacityBytes: disk.capacityBytes,
    usedBytes,
    inodesFree: disk.inodesFree,
    inodes: disk.inodes,
    inodesUsed: disk.inodes - disk.inodesFree,
  });
  const load = (of: Load, pressure: GroupPressure | undefined) => ({
    cpu: { time, usageNanoCores: of.cpuNanoCores, usageCoreNanoSeconds: of.cpuNanos, ...psiOf(pressure?.cpu) },
    memory: { time, workingSetBytes: of.workingSetBytes, rssBytes: of.rssBytes, ...psiOf(pressure?.memory) },
    ...(pressure === undefined ? {} : { io: { time, ...psiOf(pressure.io) } }),
  });
  const containerOf = (pod: Pod, c: ContainerLoad) => ({
    name: c.name,
    startTime: secondsText(c.startedMs),
    ...load(c, details.pressure(pod, c.id)),
    rootfs: { ...diskOf(images.disk, c.diskBytes), inodesUsed: c.inodes },
    logs: diskOf(machine.disk, c.logBytes),
  });
  const podOf = (pod: PodLoad) => ({
    podRef: { name: pod.pod.metadata.name, namespace: pod.pod.metadata.namespace, uid: pod.pod.metadata.uid },
    startTime: pod.pod.status?.startTime ?? time,
    containers: pod.containers.map((c) => containerOf(pod.pod, c)),
    ...load(loadOf(pod), details.pressure(pod.pod)),
    volume: pod.volumes.map((v) => ({ ...diskOf(machine.disk, v.bytes), inodesUsed: v.inodes, name: v.name })),
    "ephemeral-storage": diskOf(machine.disk, diskBytesOf(pod)),
  });
  const { cpu, memory, ...rest } = load({ ...machine, rssBytes: machine.workingSetBytes }, details.pressure());
  return {
    node: {
      nodeName,
      startTime: secondsText(machine.bootMs),
      cpu,
      memory: { ...memory, availableBytes: machine.availableBytes, usageBytes: machine.workingSetBytes },
      ...rest,
      fs: diskOf(machine.disk, machine.disk.capacityBytes - machine.disk.availableBytes),
      runtime: { imageFs: diskOf(images.disk, images.usedBytes), containerFs: diskOf(images.disk, images.usedBytes) },
      rlimit: { time, maxpid: machine.processesMax, curproc: machine.processes },
    },
    pods: pods.map(podOf),
  };
}

/** Totals are microseconds, as the kernel counts them and a kubelet passes them on. */
const psiOf = (pressure: Pressure | undefined): object => {
  const data = ({ totalMicros: total, ...averages }: Pressure["some"]) => ({ total, ...averages });
  return pressure === undefined ? {} : { psi: { full: data(pressure.full), some: data(pressure.some) } };
};

/** Load of all containers of a pod together. */
export function loadOf({ containers }: PodLoad): Load {
  const sum = (of: (container: ContainerLoad) => number): number => containers.reduce((total, c) => total + of(c), 0);
  return {
    cpuNanos: sum((c) => c.cpuNanos),
    cpuNanoCores: sum((c) => c.cpuNanoCores),
    workingSetBytes: sum((c) => c.workingSetBytes),
    rssBytes: sum((c) => c.rssBytes),
  };
}
/** What a pod has written on the node's disk: layers, logs and volumes. */
export const diskBytesOf = ({ containers, volumes }: PodLoad): number =>
  containers.reduce((sum, c) => sum + c.diskBytes + c.logBytes, 0) + volumes.reduce((sum, v) => sum + v.bytes, 0);
