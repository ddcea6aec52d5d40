import type { ServiceCIDR } from "../../../kube/api/index.ts";
import { type Cidr, contains, masked, parseCidr, parseIp } from "../../../lib/base/ip/index.ts";

export const FINALIZER = "networking.k8s.io/service-cidr-finalizer";

export interface Condition {
  readonly type: "Ready";
  readonly status: "True" | "False";
  readonly reason: string;
  readonly message: string;
}
export const READY: Condition = { type: "Ready", status: "True", reason: "", message: "Kubernetes Service CIDR is ready" };
export const IN_USE: Condition = {
  type: "Ready",
  status: "False",
  reason: "Terminating",
  message: "There are still IPAddresses referencing the ServiceCIDR, please remove them or create a new ServiceCIDR",
};
/** undefined: the range has the condition already. */
export function missing({ status }: ServiceCIDR, wanted: Condition): Condition | undefined {
  const now = status?.conditions?.find(({ type }) => type === wanted.type);
  const isSame = now?.status === wanted.status && (now.reason ?? "") === wanted.reason && now.message === wanted.message;
  return isSame ? undefined : wanted;
}

const blocksOf = ({ spec }: ServiceCIDR): readonly Cidr[] => (spec?.cidrs ?? []).flatMap((cidr) => parseCidr(cidr) ?? []);
const covers = (outer: Cidr, inner: Cidr): boolean => outer.bits <= inner.bits && contains(outer, { bytes: masked(inner), sloppy: false });

/** Whether all blocks of a range lie within others. */
export const isCovered = (range: ServiceCIDR, others: readonly ServiceCIDR[]): boolean =>
  blocksOf(range).every((block) => others.some((other) => blocksOf(other).some((outer) => covers(outer, block))));
/** Whether an address would belong to no range without this one. `others`: all but it. */
export function isAlone(range: ServiceCIDR, others: readonly ServiceCIDR[], addresses: readonly string[]): boolean {
  const isIn = (one: ServiceCIDR, address: string): boolean => {
    const ip = parseIp(address);
    return ip !== undefined && blocksOf(one).some((block) => contains(block, ip));
  };
  return addresses.some((address) => isIn(range, address) && !others.some((other) => isIn(other, address)));
}
