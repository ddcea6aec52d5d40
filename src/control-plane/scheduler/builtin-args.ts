import type { Json } from "../../kube/meta/index.ts";
import { durationMs, HEAD, SchedulerConfigError, Section } from "./config-read.ts";
import type { PreemptionLimits } from "./cycle/index.ts";
import { BIND_VOLUMES_MS, SEARCH_DEVICES_MS_MAX } from "./limits.ts";
import { VOLUME_BINDING_KEYS } from "./plugin-args.ts";

/** Arguments of plugins whose function is built into the scheduler, not into a scheduling cycle. */
export interface BuiltinArgs {
  /** Undefined: Kubernetes' defaults. */
  readonly preemption?: PreemptionLimits;
  /** A binding's volumes must be ready within this. Undefined: Kubernetes' default. */
  readonly bindVolumesMs?: number;
  /** Drivers must have prepared a pod's devices within this. Undefined: Kubernetes' default. */
  readonly bindDevicesMs?: number;
  /** The search for a pod's devices on one node ends after this. Undefined: after a number of choices. */
  readonly searchDevicesMs?: number;
}
export const DEFAULT_BUILTIN_ARGS: BuiltinArgs = { bindVolumesMs: BIND_VOLUMES_MS };

const COUNT_MAX = 2 ** 31 - 1;
const SECONDS_MAX = 2 ** 31 - 1;

type Reader = (args: Json, path: string, notes: string[]) => Partial<BuiltinArgs>;

const preemption: Reader = (args, path) => {
  const section = new Section(args, path, [...HEAD, "minCandidateNodesPercentage", "minCandidateNodesAbsolute"]);
  const percent = section.number("minCandidateNodesPercentage", 0, 100);
  const least = section.number("minCandidateNodesAbsolute", 0, COUNT_MAX);
  if (percent === 0 && least === 0)
    throw new SchedulerConfigError(`${path}: minCandidateNodesPercentage and minCandidateNodesAbsolute cannot both be 0`);
  return { preemption: { ...(percent === undefined ? {} : { percent }), ...(least === undefined ? {} : { least }) } };
};

const volumeBinding: Reader = (args, path) => {
  const section = new Section(args, path, VOLUME_BINDING_KEYS);
  const seconds = section.number("bindTimeoutSeconds", 0, SECONDS_MAX);
  return seconds === undefined ? {} : { bindVolumesMs: seconds * 1_000 };
};

const dynamicResources: Reader = (args, path, notes) => {
  const section = new Section(args, path, [...HEAD, "filterTimeout", "bindingTimeout"]);
  const filterMs = durationMs(section, "filterTimeout");
  // 0 means "without an end" in Kubernetes.
  const isTooLong = filterMs === 0 || (filterMs ?? 0) > SEARCH_DEVICES_MS_MAX;
  if (isTooLong)
    notes.push(`${path}.filterTimeout: the search on a node ends after ${SEARCH_DEVICES_MS_MAX / 1_000}s, since the API waits for it`);
  const bindDevicesMs = durationMs(section, "bindingTimeout");
  if (bindDevicesMs !== undefined && bindDevicesMs < 1_000)
    throw new SchedulerConfigError(`${path}.bindingTimeout: must be at least 1 second`);
  return {
    ...(filterMs === undefined ? {} : { searchDevicesMs: isTooLong ? SEARCH_DEVICES_MS_MAX : filterMs }),
    ...(bindDevicesMs === undefined ? {} : { bindDevicesMs }),
  };
};

export const BUILTIN_ARGS: ReadonlyMap<string, Reader> = new Map([
  ["DefaultPreemption", preemption],
  ["VolumeBinding", volumeBinding],
  ["DynamicResources", dynamicResources],
]);
