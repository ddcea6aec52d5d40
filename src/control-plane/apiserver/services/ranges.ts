import type { KubeObject } from "../../../kube/meta/index.ts";
import { maxOf } from "../../../lib/base/index.ts";
import { type Cidr, contains, formatIp, isV6, masked, parseCidr, parseIp } from "../../../lib/base/ip/index.ts";
import type { Identifiers } from "../../../lib/host/index.ts";
import { SYSTEM_IDENTIFIERS } from "../registry/index.ts";

export type Family = "IPv4" | "IPv6";
/** A block of addresses for services. */
export interface ServiceRange {
  readonly family: Family;
  readonly cidr: string;
  readonly block: Cidr;
  /** Addresses that are chosen from, from the network's own on. */
  readonly size: number;
}
/** Addresses are chosen from blocks of this size. No cluster has more services, and each attempt costs a write. */
const HOST_BITS_MAX = 16;

/** undefined: no block of addresses. */
export function serviceRange(cidr: string): ServiceRange | undefined {
  const block = parseCidr(cidr);
  if (block === undefined) return undefined;
  const size = 2 ** Math.min(HOST_BITS_MAX, block.ip.bytes.length * 8 - block.bits);
  return { family: isV6(block.ip) ? "IPv6" : "IPv4", cidr, block, size };
}

/** Kubernetes --service-cluster-ip-range and --service-node-port-range. */
const IPV4 = serviceRange("10.96.0.0/16") as ServiceRange;
const OWN = "kubernetes";
export interface PortRange {
  readonly from: number;
  readonly to: number;
}
/** Returns the address of the Service `kubernetes`, which is the first address of the first range. */
export const apiAddressIn = (cidrs?: readonly string[]): string => addressAt(serviceRange(cidrs?.[0] ?? "") ?? IPV4, 1);
/**
 * Returns the ranges in the order in which addresses are allocated from them. `objects` holds all ServiceCIDRs, of which the cluster's own
 * counts even before a controller has seen it. `configured` holds the ranges of kube-apiserver's flag, which apply until that object
 * exists.
 */
export function clusterRanges(objects: readonly KubeObject[], configured?: readonly string[]): readonly ServiceRange[] {
  const own = objects.find(({ metadata }) => metadata.name === OWN);
  const others = objects.filter((one) => one !== own && isReady(one));
  if (configured !== undefined)
    return [...(own === undefined ? configured.flatMap((cidr) => serviceRange(cidr) ?? []) : rangesOf(own)), ...others.flatMap(rangesOf)];
  const further = [...rangesOf(own).filter(({ family }) => family === "IPv6"), ...others.flatMap(rangesOf)];
  return [IPV4, ...further];
}
const rangesOf = (object: KubeObject | undefined): readonly ServiceRange[] => {
  const { cidrs } = (object?.["spec"] ?? {}) as { readonly cidrs?: readonly string[] };
  return (cidrs ?? []).flatMap((cidr) => serviceRange(cidr) ?? []);
};
function isReady({ metadata, ...object }: KubeObject): boolean {
  const { conditions } = (object["status"] ?? {}) as {
    readonly conditions?: readonly { readonly type: string; readonly status: string }[];
  };
  // A range that no controller has looked at counts as ready.
  const ready = (conditions ?? []).find(({ type }) => type === "Ready");
  return metadata.deletionTimestamp === undefined && (ready === undefined || ready.status === "True");
}
export const NODE_PORTS: PortRange = { from: 30_000, to: 32_767 };
/**
 * Addresses and ports at the beginning of a range are for those who name theirs: they are chosen last. Sources: calculateRangeOffset of Kubernetes'
 * allocators of both.
 */
const bandOf = (size: number, { step, most }: { readonly step: number; readonly most: number }): number =>
  size <= BAND_MIN ? 0 : Math.min(most, Math.max(BAND_MIN, Math.floor(size / step)));
const BAND_MIN = 16;
const ADDRESS_BAND = { step: 16, most: 256 };
const PORT_BAND = { step: 32, most: 128 };

/** The i-th address. */
function addressAt({ block }: ServiceRange, i: number): string {
  const bytes = masked(block).slice();
  let rest = i;
  for (let at = bytes.length - 1; rest > 0; at--) {
    rest += bytes[at] ?? 0;
    bytes[at] = rest % 256;
    rest = Math.floor(rest / 256);
  }
  return formatIp(bytes);
}
/** IPv4 keeps the last one for all hosts. */
const lastOf = ({ family, size }: ServiceRange): number => (family === "IPv4" ? size - 2 : size - 1);

/** Shown by a dry run instead of an allocated address; no service can have it. */
export const dryRunIp = (range: ServiceRange): string => formatIp(masked(range.block));

/** Why an address cannot be a service's; undefined when it can. A dry run looks for no range: it knows one, and says so. */
export function outside(ip: string, dryRun: boolean, ranges: readonly ServiceRange[] = [IPV4]): string | undefined {
  if (ranges.some((range) => isUsable(ip, range))) return undefined;
  if (!dryRun) return "the provided network does not match the current range";
  return `the provided IP (${ip}) is not in the valid range. The range of valid IPs is ${ranges[0]?.cidr}`;
}
/** Those of the i-th byte that are behind the prefix, all set. */
const hostBitsAt = ({ bits }: Cidr, i: number): number => 0xff >> Math.min(8, Math.max(0, bits - 8 * i));
function isUsable(text: string, { family, block }: ServiceRange): boolean {
  const ip = parseIp(text);
  if (ip === undefined || !contains(block, ip)) return false;
  const network = masked(block);
  const isNetwork = ip.bytes.every((byte, i) => byte === network[i]);
  const isForAll = family === "IPv4" && ip.bytes.every((byte, i) => byte === (network[i] ?? 0) + hostBitsAt(block, i));
  return !isNetwork && !isForAll;
}

/** What a dry run shows where a port would be chosen: after the highest that it named itself, else one outside the range. */
const DRY_RUN_PORT = 32_768;
export const dryRunPort = (named: Iterable<number>): number => {
  const highest = maxOf([0, ...named]);
  return (highest === 0 ? DRY_RUN_PORT : highest) + 1;
};

/** Numbers from `from` to `to`: random ones above the band, then all of them there, then those of the band. */
function* candidates(
  { from, to, band }: { readonly from: number; readonly to: number; readonly band: number },
  tries: number,
  ids: Identifiers,
): Generator<number> {
  const above = from + band;
  if (above <= to) for (let i = 0; i < tries; i++) yield above + ids.below(to - above + 1);
  for (let i = above; i <= to; i++) yield i;
  for (let i = from; i < Math.min(above, to + 1); i++) yield i;
}
export function* candidateIps(tries: number, range = IPV4, ids = SYSTEM_IDENTIFIERS): Generator<string> {
  const numbers = { from: 1, to: lastOf(range), band: bandOf(range.size, ADDRESS_BAND) };
  for (const i of candidates(numbers, tries, ids)) yield addressAt(range, i);
}
export function candidatePorts(tries: number, ids = SYSTEM_IDENTIFIERS, { from, to } = NODE_PORTS): Generator<number> {
  return candidates({ from, to, band: bandOf(to - from + 1, PORT_BAND) }, tries, ids);
}
