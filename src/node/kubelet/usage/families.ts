import { asMilli, parseQuantity } from "../../../kube/meta/index.ts";
import { type Family, type Labels, sampleLine } from "../../../lib/base/index.ts";
import type { CgroupDetails, DiskTraffic } from "../../../lib/host/cgroups/index.ts";
import { containersOf, wholeOf } from "../config/index.ts";
import type { InterfaceTraffic, KernelDetails } from "./details.ts";
import { loadOf } from "./summary.ts";
import type { ContainerLoad, NodeLoad, PodLoad } from "./types.ts";

const SECOND_NANOS = 1e9;
const SECOND_MICROS = 1e6;
const PRESSURES = [
  ["cpu", "CPU"],
  ["memory", "memory"],
  ["io", "IO"],
] as const;
type Samples = readonly (readonly [labels: Labels, value: number])[];
type Type = "counter" | "gauge";

/** With the time of the measurement, as scrapers of kubelets expect: it may be a little older than the answer. */
const family = (name: string, type: Type, help: string, atMs: number, samples: Samples): Family => ({
  name,
  type,
  help,
  lines: samples.map(([labels, value]) => `${sampleLine(name, labels, value)} ${Math.round(atMs)}`),
});

/** /metrics/resource: what metrics servers read. */
export function resourceFamilies({ atMs, machine, pods }: NodeLoad): readonly Family[] {
  const namesOf = ({ pod: { metadata } }: PodLoad): Labels => ({ namespace: metadata.namespace ?? "", pod: metadata.name });
  const ofPods = (of: (pod: PodLoad) => number): Samples => pods.map((pod) => [namesOf(pod), of(pod)]);
  const ofContainers = (of: (container: ContainerLoad) => number): Samples =>
    pods.flatMap((pod) => pod.containers.map((c) => [{ container: c.name, ...namesOf(pod) }, of(c)] as const));
  const put = (name: string, type: Type, help: string, samples: Samples): Family => family(name, type, help, atMs, samples);
  return [
    put("node_cpu_usage_seconds_total", "counter", "Processor time of the whole machine.", [[{}, machine.cpuNanos / SECOND_NANOS]]),
    put("node_memory_working_set_bytes", "gauge", "Memory that the machine cannot free at once.", [[{}, machine.workingSetBytes]]),
    put(
      "pod_cpu_usage_seconds_total",
      "counter",
      "Processor time of a pod's containers.",
      ofPods((pod) => loadOf(pod).cpuNanos / SECOND_NANOS),
    ),
    put(
      "pod_memory_working_set_bytes",
      "gauge",
      "Memory of a pod's containers.",
      ofPods((pod) => loadOf(pod).workingSetBytes),
    ),
    put(
      "container_cpu_usage_seconds_total",
      "counter",
      "Processor time of a container.",
      ofContainers((c) => c.cpuNanos / SECOND_NANOS),
    ),
    put(
      "container_memory_working_set_bytes",
      "gauge",
      "Memory of a container.",
      ofContainers((c) => c.workingSetBytes),
    ),
    put(
      "container_start_time_seconds",
      "gauge",
      "When a container began, since 1970.",
      ofContainers((c) => c.startedMs / 1_000),
    ),
    scrapeErrorFamily(false, atMs),
  ];
}

/** If the measurement fails, this is all that /metrics/resource has, as with Kubernetes' kubelet. */
export const scrapeErrorFamily = (hasFailed: boolean, atMs: number): Family =>
  family("resource_scrape_error", "gauge", "1: something could not be measured.", atMs, [[{}, hasFailed ? 1 : 0]]);

const CPU_PERIOD = 100_000;
const limitOf = ({ name }: ContainerLoad, { pod }: PodLoad, resource: string): string | undefined =>
  containersOf(pod).find((c) => c.name === name)?.resources?.limits?.[resource];
const quotaOf = (container: ContainerLoad, pod: PodLoad): number =>
  (Number(asMilli(parseQuantity(limitOf(container, pod, "cpu") ?? "0"))) * CPU_PERIOD) / 1_000;

/** /metrics/cadvisor: the names that dashboards and alerts use. */
export function cadvisorFamilies(load: NodeLoad, details: KernelDetails): readonly Family[] {
  const { atMs, machine, cpus, pods } = load;
  const all = pods.flatMap((pod) => pod.containers.map((container) => ({ pod, container, labels: labelsOf(pod, container) })));
  const put = (name: string, type: Type, help: string, of: (container: ContainerLoad, pod: PodLoad) => number): Family =>
    family(
      name,
      type,
      help,
      atMs,
      all.map(({ pod, container, labels }) => [labels, of(container, pod)]),
    );
  return [
    family("machine_cpu_cores", "gauge", "Processors of the machine.", atMs, [[{}, cpus]]),
    family("machine_memory_bytes", "gauge", "Memory of the machine.", atMs, [[{}, machine.memoryBytes]]),
    family(
      "container_cpu_usage_seconds_total",
      "counter",
      "Processor time of a container.",
      atMs,
      all.map(({ container, labels }) => [{ ...labels, cpu: "total" }, container.cpuNanos / SECOND_NANOS]),
    ),
    put("container_memory_working_set_bytes", "gauge", "Memory that cannot be freed at once.", (c) => c.workingSetBytes),
    put("container_memory_rss", "gauge", "Memory that is no file's.", (c) => c.rssBytes),
    put("container_fs_usage_bytes", "gauge", "What a container has written, without volumes.", (c) => c.diskBytes),
    put("container_fs_inodes_total", "gauge", "Files that a container has written.", (c) => c.inodes),
    put("container_start_time_seconds", "gauge", "When a container began, since 1970.", (c) => c.startedMs / 1_000),
    put("container_last_seen", "gauge", "When it was measured, since 1970.", () => Math.round(atMs / 1_000)),
    put("container_spec_memory_limit_bytes", "gauge", "Limit of memory; 0: none.", (c, pod) => wholeOf(limitOf(c, pod, "memory"))),
    put("container_spec_cpu_quota", "gauge", "Microseconds of a period that a container may use; 0: all.", quotaOf),
    put("container_spec_cpu_period", "gauge", "Microseconds to which the quota applies.", () => CPU_PERIOD),
    ...groupFamilies(load, details),
    ...networkFamilies(load, details),
    ...pressureFamilies(load, details),
  ];
}

/** Names of cAdvisor. None where the kernel does not measure it. */
function pressureFamilies({ atMs, pods }: NodeLoad, details: KernelDetails): readonly Family[] {
  const all = pods.flatMap((pod) =>
    pod.containers.flatMap((container) => {
      const pressure = details.pressure(pod.pod, container.id);
      return pressure === undefined ? [] : [{ pressure, labels: labelsOf(pod, container) }];
    }),
  );
  if (all.length === 0) return [];
  return PRESSURES.flatMap(([resource, name]) =>
    (["full", "some"] as const).map((kind) =>
      family(
        `container_pressure_${resource}_${kind === "full" ? "stalled" : "waiting"}_seconds_total`,
        "counter",
        kind === "full"
          ? `Total time duration no tasks in the container could make progress due to ${name} congestion.`
          : `Total time duration tasks in the container have waited due to ${name} congestion.`,
        atMs,
        all.map(({ pressure, labels }) => [labels, pressure[resource][kind].totalMicros / SECOND_MICROS]),
      ),
    ),
  );
}

/** What the kernel counts in the control groups of containers. */
function groupFamilies({ atMs, pods }: NodeLoad, details: KernelDetails): readonly Family[] {
  const all = pods.flatMap((pod) =>
    pod.containers.flatMap((container) => {
      const group = details.of(pod, container);
      return group === undefined ? [] : [{ group, labels: labelsOf(pod, container), isLimited: quotaOf(container, pod) > 0 }];
    }),
  );
  const limited = all.filter(({ isLimited }) => isLimited);
  const put = (name: string, type: Type, help: string, of: (group: CgroupDetails) => number, some = all): Family =>
    family(
      name,
      type,
      help,
      atMs,
      some.map(({ group, labels }) => [labels, of(group)]),
    );
  const disk = (name: string, help: string, of: (disk: DiskTraffic) => number): Family =>
    family(
      name,
      "counter",
      help,
      atMs,
      all.flatMap(({ group, labels }) =>
        group.disks.map((one) => [{ ...labels, device: details.deviceName(one.device) }, of(one)] as const),
      ),
    );
  return [
    put("container_memory_cache", "gauge", "Number of bytes of page cache memory.", (group) => group.cacheBytes),
    put("container_memory_swap", "gauge", "Container swap usage in bytes.", (group) => group.swapBytes),
    put(
      "container_cpu_cfs_periods_total",
      "counter",
      "Number of elapsed enforcement period intervals.",
      (group) => group.throttling.periods,
      limited,
    ),
    put(
      "container_cpu_cfs_throttled_periods_total",
      "counter",
      "Number of throttled period intervals.",
      (group) => group.throttling.throttledPeriods,
      limited,
    ),
    put(
      "container_cpu_cfs_throttled_seconds_total",
      "counter",
      "Total time duration the container has been throttled.",
      (group) => group.throttling.throttledNanos / SECOND_NANOS,
      limited,
    ),
    disk("container_fs_reads_total", "Cumulative count of reads completed", (d) => d.reads),
    disk("container_fs_writes_total", "Cumulative count of writes completed", (d) => d.writes),
    disk("container_fs_reads_bytes_total", "Cumulative count of bytes read", (d) => d.readBytes),
    disk("container_fs_writes_bytes_total", "Cumulative count of bytes written", (d) => d.writtenBytes),
  ];
}

/** A pod's containers share its interfaces, so these samples name no container. */
function networkFamilies({ atMs, pods }: NodeLoad, details: KernelDetails): readonly Family[] {
  const all = pods.flatMap((pod) => {
    const { metadata } = pod.pod;
    const labels = { id: `/kubepods/pod${metadata.uid}`, namespace: metadata.namespace ?? "", pod: metadata.name };
    return details.network(pod).map((one) => ({ one, labels: { ...labels, interface: one.name } }));
  });
  const both = (what: "bytes" | "packets" | "errors" | "dropped", name: string, help: string): readonly Family[] =>
    (["received", "transmitted"] as const).map((way) =>
      family(
        `container_network_${way === "received" ? "receive" : "transmit"}_${name}_total`,
        "counter",
        `Cumulative count of ${help} ${way}`,
        atMs,
        all.map(({ one, labels }: { readonly one: InterfaceTraffic; readonly labels: Labels }) => [labels, one[way][what]]),
      ),
    );
  return [
    ...both("bytes", "bytes", "bytes"),
    ...both("packets", "packets", "packets"),
    ...both("dropped", "packets_dropped", "packets dropped while"),
    ...both("errors", "errors", "errors encountered while"),
  ];
}
const labelsOf = ({ pod: { metadata } }: PodLoad, { id, name, image }: ContainerLoad): Labels => ({
  container: name,
  id: `/kubepods/pod${metadata.uid}/${id}`,
  image,
  name: id,
  namespace: metadata.namespace ?? "",
  pod: metadata.name,
});
