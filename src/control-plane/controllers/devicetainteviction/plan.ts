import type { DeviceTaint, DeviceToleration, Pod, ResourceClaim, ResourceSlice } from "../../../kube/api/index.ts";
import { controllerOf, msOf } from "../../../kube/client/index.ts";
import { encodeJson, tolerates } from "../../../kube/meta/index.ts";
import { maxOf, minOf } from "../../../lib/base/index.ts";

const EVICTS = "NoExecute";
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

/** The claims that a pod uses. One that was made for another pod of that name is not among them. */
export function claimsOf(pod: Pod, named: (name: string) => ResourceClaim | undefined): readonly ResourceClaim[] {
  const { name: podName, uid } = pod.metadata;
  const made = new Map((pod.status?.resourceClaimStatuses ?? []).map((s) => [s.name, s.resourceClaimName]));
  return (pod.spec.resourceClaims ?? []).flatMap(({ name, resourceClaimName }) => {
    const claim = named(resourceClaimName ?? made.get(name) ?? "");
    if (claim === undefined) return [];
    const isIts = resourceClaimName !== undefined || controllerOf(claim)?.uid === uid;
    const isReserved = (claim.status?.reservedFor ?? []).some(
      (user) => user.resource === "pods" && user.name === podName && user.uid === uid,
    );
    return isIts && isReserved ? [claim] : [];
  });
}

/**
 * When a pod must leave the devices of its claims: wall-clock milliseconds, undefined for never. `slicesOf` returns the slices of a pool.
 */
export function leavesAtMs(claims: readonly ResourceClaim[], slicesOf: (pool: string) => readonly ResourceSlice[]): number | undefined {
  const dues = claims
    .flatMap((claim) => claim.status?.allocation?.devices.results ?? [])
    .flatMap((result) =>
      taintsOf(slicesOf(poolKey(result)), result.device).flatMap((taint) => dueOf(taint, result.tolerations ?? []) ?? []),
    );
  return dues.length === 0 ? undefined : minOf(dues);
}
function taintsOf(slices: readonly ResourceSlice[], name: string): readonly DeviceTaint[] {
  const newest = maxOf(slices.map(({ spec }) => spec.pool.generation));
  const current = slices.filter(({ spec }) => spec.pool.generation === newest);
  const device = current.flatMap(({ spec }) => spec.devices ?? []).find((each) => each.name === name);
  return (device?.taints ?? []).filter(({ effect }) => effect === EVICTS);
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
