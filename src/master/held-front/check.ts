import { readFileSync } from "node:fs";
import { networkInterfaces } from "node:os";
import { FrontRefused, listMasterHosts } from "../../cluster/directory/index.ts";
import { type ClusterSpec, isLoopback } from "../../cluster/settings/index.ts";
import { parseHostAndPort } from "../../lib/base/index.ts";
import { type Cidr, contains, formatCidr, formatIp, type Ip, masked, parseCidr, parseIp, unmappedBytes } from "../../lib/base/ip/index.ts";
import { findProgram } from "../../lib/host/programs/index.ts";

// Clients reach the Kubernetes API of any master at the URL `spec.front`. If `spec.holdFront` is set, its host is a virtual IP (VIP)
// that moves between the masters, as with kube-vip or keepalived. This module checks that the VIP is usable, and that this machine
// can assign it to a network interface.

/** A network interface with one of its addresses. */
export interface NetworkInterface {
  readonly name: string;
  readonly mac: string;
  readonly cidr: Cidr;
}
export interface VipAssignment {
  readonly ip: Ip;
  readonly networkInterface: NetworkInterface;
}
export interface MachineInfo {
  readonly platform: string;
  /** An interface has one entry for each of its addresses. */
  readonly interfaces: readonly NetworkInterface[];
  /** The capabilities that a child process gets, as a bit mask. */
  readonly capabilities: bigint;
  readonly hasPerl: boolean;
}

/** The Linux capabilities that are needed to assign the VIP, each with its bit position in a capability mask. */
const CAPABILITIES = { CAP_NET_ADMIN: 12n, CAP_NET_RAW: 13n } as const;
const NO_MAC = "00:00:00:00:00:00";
const LOAD_BALANCER_ADVICE = "or use a load balancer as spec.front, without spec.holdFront";

/** Lists the addresses of this machine's Ethernet interfaces. Interfaces without a carrier are left out. */
export const listInterfaces = (): readonly NetworkInterface[] =>
  Object.entries(networkInterfaces()).flatMap(([label, addresses = []]) =>
    addresses.flatMap(({ cidr: text, mac, internal }) => {
      const cidr = parseCidr(text ?? "");
      if (cidr === undefined || internal || mac === NO_MAC) return [];
      // An address may be listed under an alias of its interface, such as "eth0:1".
      const [name = label] = label.split(":");
      return [{ name, mac, cidr }];
    }),
  );

function readCapabilities(): bigint {
  if (process.platform !== "linux") return 0n;
  // Child processes of root keep its effective capabilities. Those of other users get only the ambient ones.
  const field = process.getuid?.() === 0 ? "CapEff:" : "CapAmb:";
  const lines = readFileSync("/proc/self/status", "utf8").split("\n");
  const fieldLine = lines.find((line) => line.startsWith(field));
  const hexMask = fieldLine?.slice(field.length).trim() ?? "0";
  return BigInt(`0x${hexMask}`);
}

const bytesEqual = (a: readonly number[], b: readonly number[]): boolean => a.join() === b.join();
const hostBitCount = ({ ip, bits }: Cidr): number => 8 * ip.bytes.length - bits;

/** Returns the interface with the narrowest subnet that contains the address. */
export const findInterface = (interfaces: readonly NetworkInterface[], ip: Ip): NetworkInterface | undefined =>
  interfaces.filter(({ cidr }) => hostBitCount(cidr) > 0 && contains(cidr, ip)).sort((a, b) => b.cidr.bits - a.cidr.bits)[0];

/** True for the subnet's network address, and for IPv4's broadcast address. */
function isReserved(cidr: Cidr, { bytes }: Ip): boolean {
  // A point-to-point subnet, such as a /31, reserves no addresses.
  if (hostBitCount(cidr) <= 1) return false;
  const networkBytes = masked(cidr);
  // This is the address's offset within the subnet, such as 258 for 10.0.1.2 in 10.0.0.0/16.
  const hostNumber = bytes.reduce((sum, byte, i) => 256 * sum + byte - (networkBytes[i] ?? 0), 0);
  const isIpv4Broadcast = bytes.length === 4 && hostNumber === 2 ** hostBitCount(cidr) - 1;
  return hostNumber === 0 || isIpv4Broadcast;
}

export type FrontSpec = Pick<ClusterSpec, "front" | "masters">;

/** Parses the VIP, and checks it against the masters' own addresses. */
function parseVip({ front, masters }: FrontSpec): Ip {
  const fix = `specify an unused IP address of the masters' subnet, ${LOAD_BALANCER_ADVICE}`;
  if (front === undefined) throw new FrontRefused("spec.holdFront needs spec.front and masters with an API", fix);
  const { host } = parseHostAndPort(front);
  const parsed = parseIp(host);
  // A sloppy notation, such as one with leading zeros, is ambiguous.
  if (parsed === undefined || parsed.sloppy) throw new FrontRefused(`the host ${host} in spec.front is not an IP address`, fix);

  const ip = { ...parsed, bytes: unmappedBytes(parsed) };
  const owner = masters.find((master) =>
    listMasterHosts(master).some((masterHost) => bytesEqual(parseIp(masterHost)?.bytes ?? [], ip.bytes)),
  );
  if (owner !== undefined)
    throw new FrontRefused(`the virtual IP ${host} is the address of ${owner.name}`, "specify an unused address in its subnet");
  if (masters.filter((master) => master.advertisePeerUrls.some(isLoopbackUrl)).length > 1)
    throw new FrontRefused(
      "spec.holdFront moves an address between machines, but these masters run on the same machine",
      "remove spec.holdFront",
    );
  return ip;
}
const isLoopbackUrl = (url: string): boolean => isLoopback(parseHostAndPort(url).host);

export function checkVipOnMachine(machine: MachineInfo, spec: FrontSpec): VipAssignment {
  const ip = parseVip(spec);
  if (machine.platform !== "linux")
    throw new FrontRefused("masters can assign a virtual IP only on Linux", `run them on Linux, ${LOAD_BALANCER_ADVICE}`);
  const networkInterface = selectInterface(machine, ip);
  throwIfCannotAssignAddresses(machine);
  return { ip, networkInterface };
}

/** Returns the interface that gets the VIP. Throws unless the VIP is an ordinary, unassigned address in that interface's subnet. */
function selectInterface(machine: MachineInfo, ip: Ip): NetworkInterface {
  const address = formatIp(ip.bytes);
  // Trimast assigns the VIP as a /32 or /128, so such an address is left over from an earlier process and is no conflict.
  const conflictingInterface = machine.interfaces.find(({ cidr }) => hostBitCount(cidr) > 0 && bytesEqual(cidr.ip.bytes, ip.bytes));
  if (conflictingInterface !== undefined)
    throw new FrontRefused(
      `the virtual IP ${address} is an address of this machine, on ${conflictingInterface.name}`,
      "specify an unused address, or stop the program that assigns it",
    );

  const networkInterface = findInterface(machine.interfaces, ip);
  if (networkInterface === undefined) {
    const subnets = machine.interfaces.filter(({ cidr }) => cidr.ip.bytes.length === ip.bytes.length && hostBitCount(cidr) > 0);
    const list = subnets.map(({ name, cidr }) => `${formatCidr(cidr)} on ${name}`).join(", ") || "none";
    throw new FrontRefused(
      `the virtual IP ${address} is not in any subnet of this machine (${list})`,
      `specify an address in a subnet that all masters share, ${LOAD_BALANCER_ADVICE}`,
    );
  }
  if (isReserved(networkInterface.cidr, ip))
    throw new FrontRefused(`the virtual IP ${address} is reserved in ${formatCidr(networkInterface.cidr)}`, "specify another address");
  return networkInterface;
}

function throwIfCannotAssignAddresses(machine: MachineInfo): void {
  const hasCapability = (bit: bigint): boolean => ((machine.capabilities >> bit) & 1n) === 1n;
  const missing = Object.entries(CAPABILITIES).flatMap(([name, bit]) => (hasCapability(bit) ? [] : [name]));
  if (missing.length > 0)
    throw new FrontRefused(
      `assigning the virtual IP needs ${missing.join(" and ")}`,
      "run as root, or give the service AmbientCapabilities=CAP_NET_ADMIN CAP_NET_RAW",
    );
  // A Perl helper adds and announces the address, because Node.js has no netlink or raw sockets.
  if (!machine.hasPerl) throw new FrontRefused("assigning the virtual IP needs perl", "install the package perl-base or perl");
}

/** Throws FrontRefused unless a master on this machine can assign `spec.front` as a VIP. Has no side effects. */
export const checkVip = (spec: FrontSpec): VipAssignment =>
  checkVipOnMachine(
    {
      platform: process.platform,
      interfaces: listInterfaces(),
      capabilities: readCapabilities(),
      hasPerl: findProgram("perl") !== undefined,
    },
    spec,
  );
