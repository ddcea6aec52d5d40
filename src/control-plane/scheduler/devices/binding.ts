import type { AllocatedDeviceStatus, DeviceRequestAllocationResult, ResourceClaim } from "../../../kube/api/index.ts";

/** Whether the devices of a claim are prepared, as its driver says in the claim's status. */
export type Readiness = { readonly kind: "ready" } | { readonly kind: "waits" } | { readonly kind: "failed"; readonly why: string };
const READY: Readiness = { kind: "ready" };
const WAITS: Readiness = { kind: "waits" };

const resultsOf = ({ status }: ResourceClaim): readonly DeviceRequestAllocationResult[] => status?.allocation?.devices.results ?? [];
export const hasBindingConditions = (claim: ResourceClaim): boolean =>
  resultsOf(claim).some(({ bindingConditions = [] }) => bindingConditions.length > 0);

export function readinessOf(claim: ResourceClaim): Readiness {
  if (claim.status?.allocation === undefined) return WAITS;
  for (const result of resultsOf(claim)) {
    const { bindingConditions = [], bindingFailureConditions = [] } = result;
    if (bindingConditions.length === 0) continue;
    const device = (claim.status.devices ?? []).find((one) => isOf(one, result));
    if (device === undefined) return WAITS;
    const isTrue = (type: string) => (device.conditions ?? []).find((condition) => condition.type === type && condition.status === "True");
    const failed = bindingFailureConditions.map(isTrue).find((condition) => condition !== undefined);
    if (failed !== undefined) {
      const { reason, message } = failed;
      return { kind: "failed", why: `claim=${claim.metadata.name}, reason=${reason}, message=${JSON.stringify(message)}` };
    }
    if (!bindingConditions.every((type) => isTrue(type) !== undefined)) return WAITS;
  }
  return READY;
}
const isOf = (status: AllocatedDeviceStatus, { driver, pool, device }: DeviceRequestAllocationResult): boolean =>
  status.driver === driver && status.pool === pool && status.device === device;

/** The time that its driver had to prepare the devices is over. */
export function isOverdue(claim: ResourceClaim, nowMs: number, limitMs: number): boolean {
  const since = claim.status?.allocation?.allocationTimestamp;
  return since !== undefined && hasBindingConditions(claim) && Date.parse(since) + limitMs < nowMs;
}
