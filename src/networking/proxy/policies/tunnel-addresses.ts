import type { Node } from "../../../kube/api/index.ts";
import { contains, formatIp, masked, parseCidr, parseIp } from "../../../lib/base/ip/index.ts";

interface Block {
  readonly cidr: string;
  readonly except?: readonly string[];
}

function isInRange(address: string, range: string): boolean {
  const [ip, cidr] = [parseIp(address), parseCidr(range)];
  return ip !== undefined && cidr !== undefined && contains(cidr, ip);
}

function firstAddress(range: string): string | undefined {
  const cidr = parseCidr(range);
  return cidr && formatIp(masked(cidr).map((byte, i, all) => (i === all.length - 1 ? byte | 1 : byte)));
}

/**
 * Over VXLAN, a node sends from the first address of its pod range. A block that admits the node's own address admits that one too, so
 * that a policy means the same whether or not a router lies between two machines.
 */
export function admittedTunnelAddresses({ cidr, except = [] }: Block, nodes: readonly Node[]): readonly string[] {
  const isExcepted = (address: string): boolean => except.some((range) => isInRange(address, range));
  const isAdmitted = ({ status }: Node): boolean =>
    (status?.addresses ?? []).some(({ type, address }) => type === "InternalIP" && isInRange(address, cidr) && !isExcepted(address));
  return nodes
    .filter(isAdmitted)
    .flatMap(({ spec }) => spec.podCIDRs ?? [])
    .filter((range) => range.includes(":") === cidr.includes(":"))
    .flatMap((range) => firstAddress(range) ?? [])
    .filter((address) => !isExcepted(address));
}
