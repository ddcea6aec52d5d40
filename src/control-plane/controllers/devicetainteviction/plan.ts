import type { Device, DeviceTaint, DeviceTaintRule, DeviceToleration, Pod, ResourceClaim, ResourceSlice } from "../../../kube/api/index.ts";
import { controllerOf, msOf } from "../../../kube/client/index.ts";
import { encodeJson, selectsDevice, tolerates } from "../../../kube/meta/index.ts";
import { maxOf, minOf } from "../../../lib/base/index.ts";

export const EVICTS = "NoExecute";
interface Pool {
  readonly driver: string;
  readonly pool: string;
}
export const poolKey = ({ driver, pool }: Pool): string => `${driver}/${pool}`;
export const poolOf = ({ spec }: ResourceSlice): string => poolKey({ driver: spec.driver, pool: spec.pool.name });
export const poolsOf = (claim: ResourceClaim): readonly string[] => [
  ...new Set((claim.status?.allocation?.devices.results ?? []).map(poolKey)),
];

/** What of a slice can put pods out, as a text to compare. Older generations of a pool do not count, so that is part of it. */
export const evictingText = ({ spec }: ResourceSlice): string =>
  encodeJson([
    spec.pool.generation,
    (spec.devices ?? []).map(({ name, taints }) => [name, taints?.filter(({ effect }) => effect === EVICTS)]),
  ]);

/** Returns the claims that a pod uses, including that for its extended resources. One that was made for another pod of that name is left out. */
export function claimsOf(pod: Pod, named: (name: string) => ResourceClaim | undefined): readonly ResourceClaim[] {
  const { name: podName, uid } = pod.metadata;
  const made = new Map((pod.status?.resourceClaimStatuses ?? []).map((s) => [s.name, s.resourceClaimName]));
  const owned = (name: string | undefined): ResourceClaim | undefined => {
    const claim = name === undefined ? undefined : named(name);
    return claim !== undefined && controllerOf(claim)?.uid === uid ? claim : undefined;
  };
  const claims = (pod.spec.resourceClaims ?? []).map(({ name, resourceClaimName }) =>
    resourceClaimName === undefined ? owned(made.get(name)) : named(resourceClaimName),
  );
  return [...claims, owned(pod.status?.extendedResourceClaimStatus?.resourceClaimName)]
    .filter((claim) => claim !== undefined)
    .filter(({ status }) => status?.reservedFor?.some((user) => user.resource === "pods" && user.name === podName && user.uid === uid));
}

export interface TaintSources {
  slicesOf(pool: string): readonly ResourceSlice[];
  readonly rules: readonly DeviceTaintRule[];
}
export interface Eviction {
  /** The pod has to leave at this wall-clock time. */
  readonly atMs: number;
  /** These rules evict the pod, now or later. */
  readonly rules: readonly DeviceTaintRule[];
}
/** Returns when a pod must leave the devices of its claims, or undefined if it may stay. */
export function planEviction(claims: readonly ResourceClaim[], { slicesOf, rules }: TaintSources): Eviction | undefined {
  const dues: number[] = [];
  const causes = new Set<DeviceTaintRule>();
  for (const result of claims.flatMap((claim) => claim.status?.allocation?.devices.results ?? [])) {
    const device = publishedDevices(slicesOf(poolKey(result))).find(({ name }) => name === result.device);
    const ofDriver = (device?.taints ?? []).map((taint) => ({ taint, rule: undefined }));
    const ofRules = rules
      .filter(({ spec }) => selectsDevice(spec.deviceSelector, result))
      .map((rule) => ({ taint: rule.spec.taint, rule }));
    for (const { taint, rule } of [...ofDriver, ...ofRules]) {
      const dueMs = taint.effect === EVICTS ? dueOf(taint, result.tolerations ?? []) : undefined;
      if (dueMs === undefined) continue;
      dues.push(dueMs);
      if (rule !== undefined) causes.add(rule);
    }
  }
  return dues.length === 0 ? undefined : { atMs: minOf(dues), rules: [...causes] };
}
/** Returns the devices of a pool's newest generation. */
export function publishedDevices(slices: readonly ResourceSlice[]): readonly Device[] {
  const newest = maxOf(slices.map(({ spec }) => spec.pool.generation));
  return slices.filter(({ spec }) => spec.pool.generation === newest).flatMap(({ spec }) => spec.devices ?? []);
}
/** Undefined: tolerated for ever. */
function dueOf(taint: DeviceTaint, tolerations: readonly DeviceToleration[]): number | undefined {
  const addedMs = msOf(taint.timeAdded) ?? 0;
  // As in Kubernetes, a toleration without an effect admits a pod to the device, but does not keep it there.
  const used = tolerations.filter((toleration) => toleration.effect === EVICTS && tolerates(toleration, taint));
  if (used.length === 0) return addedMs;
  const seconds = used.map(({ tolerationSeconds }) => tolerationSeconds && Number(tolerationSeconds));
  if (seconds.includes(undefined)) return undefined;
  return addedMs + Math.max(0, minOf(seconds.map(Number))) * 1_000;
}
