import type { Container, Pod } from "../../../kube/api/index.ts";
import { asMilli, asWhole, type JsonObject, parseQuantity, podAmounts, type Quantity } from "../../../kube/meta/index.ts";
import type { LinuxResources, PodSize } from "../../cri/api/index.ts";
import { wholeOf } from "./fields.ts";
import { hugePageLimits } from "./huge-pages.ts";
import { oomScoreOf } from "./oom-score.ts";
import { containersOf } from "./pod.ts";

const CPU_PERIOD_MICROS = 100_000;
/** The kernel takes no smaller quota: 10m. */
const CPU_QUOTA_MICROS_MIN = 1_000;
const CPU_SHARES_MIN = 2;
const CPU_SHARES_MAX = 262_144;

const milliOf = (text: string | undefined): number => (text === undefined ? 0 : Number(asMilli(parseQuantity(text))));

/** What limits depend on beside the pod. */
export interface LimitFacts {
  readonly memoryBytes: number;
  /** The version of the kernel's control groups. */
  readonly cgroups: 1 | 2;
  /** Sizes of the huge pages that the machine knows: `2Mi`. */
  readonly hugePages: readonly string[];
}
/** One process alone would leave a container that neither works nor ends. Version 1 cannot end them together. */
const ENDS_WHOLE = { "memory.oom.group": "1" } as const;

/** Requests and limits as the kernel takes them. */
export function resourcesOf(pod: Pod, container: Container, { memoryBytes, cgroups, hugePages }: LimitFacts): LinuxResources {
  const { requests = {} } = container.resources ?? {};
  // Where a container has no limit of its own, the whole pod's is the most that it can use.
  const limits = { ...pod.spec.resources?.limits, ...container.resources?.limits };
  const cpuLimit = milliOf(limits["cpu"]);
  return {
    cpuShares: sharesOf(milliOf(requests["cpu"] ?? limits["cpu"])),
    cpuQuotaMicros: cpuLimit === 0 ? 0 : quotaOf(cpuLimit),
    cpuPeriodMicros: CPU_PERIOD_MICROS,
    memoryLimitBytes: wholeOf(limits["memory"]),
    // The same again: no swap.
    swapLimitBytes: wholeOf(limits["memory"]),
    oomScoreAdjust: oomScoreOf(pod, container, memoryBytes),
    cpusetCpus: "",
    hugepageLimits: hugePageLimits(pod, container, hugePages),
    unified: cgroups === 2 ? ENDS_WHOLE : {},
  };
}
/** What all containers of a pod may use together. undefined: no limit. */
export interface WholeLimits {
  readonly cpuShares: number;
  readonly cpuQuotaMicros: number | undefined;
  readonly memoryBytes: number | undefined;
}
/** The sum of the containers' limits counts if each has one; what the pod sets for itself always does. */
export function wholeLimitsOf(pod: Pod): WholeLimits {
  const spec = pod.spec as unknown as JsonObject;
  const [requests, limits] = [podAmounts(spec, "requests"), podAmounts(spec, "limits")];
  const isLimited = (name: "cpu" | "memory"): boolean =>
    pod.spec.resources?.limits?.[name] !== undefined || containersOf(pod).every(({ resources }) => wholeOf(resources?.limits?.[name]) > 0);
  const [cpu, cpuLimit, memory] = [requests.get("cpu"), limits.get("cpu"), limits.get("memory")];
  return {
    cpuShares: sharesOf(cpu === undefined ? 0 : Number(asMilli(cpu))),
    cpuQuotaMicros: isLimited("cpu") && cpuLimit !== undefined ? quotaOf(Number(asMilli(cpuLimit))) : undefined,
    memoryBytes: isLimited("memory") && memory !== undefined ? Number(asWhole(memory)) : undefined,
  };
}
const sharesOf = (milli: number): number => Math.min(CPU_SHARES_MAX, Math.max(CPU_SHARES_MIN, Math.floor((milli * 1_024) / 1_000)));
const quotaOf = (milli: number): number => Math.max(CPU_QUOTA_MICROS_MIN, (milli * CPU_PERIOD_MICROS) / 1_000);

/** How large a machine for this pod alone has to be. Source: the kubelet. */
export function podSizeOf({ spec }: Pod): PodSize {
  const { overhead = {}, ...containers } = spec as unknown as JsonObject;
  const [requests, limits, added] = [
    podAmounts(containers, "requests"),
    podAmounts(containers, "limits"),
    podAmounts({ overhead }, "requests"),
  ];
  return {
    containers: sizeOf(requests.get("cpu") ?? limits.get("cpu"), limits),
    overhead: sizeOf(added.get("cpu"), added),
  };
}
function sizeOf(cpu: Quantity | undefined, limits: ReadonlyMap<string, Quantity>): LinuxResources {
  const [cpuLimit, memory] = [limits.get("cpu"), limits.get("memory")];
  return {
    cpuShares: sharesOf(cpu === undefined ? 0 : Number(asMilli(cpu))),
    cpuQuotaMicros: cpuLimit === undefined ? 0 : quotaOf(Number(asMilli(cpuLimit))),
    cpuPeriodMicros: CPU_PERIOD_MICROS,
    memoryLimitBytes: memory === undefined ? 0 : Number(asWhole(memory)),
    swapLimitBytes: 0,
    oomScoreAdjust: 0,
    cpusetCpus: "",
    hugepageLimits: [],
    unified: {},
  };
}
