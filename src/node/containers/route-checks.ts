import type { MachineCheck } from "./machine-checks.ts";

/** Addresses that a cluster's services and pods have on this machine. */
const OURS = [
  { what: "services", network: "10.96.0.0", bits: 16 },
  { what: "pods", network: "10.244.0.0", bits: 14 },
] as const;
/** What nodes of ours make, and the machine itself. */
const OWN_DEVICES = /^(lo|tri[-0-9a-f]|veth)/;

const numberOf = (address: string): number => address.split(".").reduce((all, part) => all * 256 + Number(part), 0);
/** In /proc/net/route addresses are in the machine's byte order: the last one first. */
const fromHex = (text: string): number => Buffer.from(text, "hex").readUInt32LE();
const rangeText = (network: number, mask: number): string =>
  `${[24, 16, 8, 0].map((shift) => (network >>> shift) & 255).join(".")}/${Math.clz32(~mask)}`;
const startOf = (address: number, mask: number): number => (address & mask) >>> 0;

/**
 * Other machines, for example behind a VPN, may use the same addresses, and are unreachable while a node with containers runs here.
 * `routes` is the kernel's routing table. `ownRanges` holds the destinations of the routes that nodes added for the pods of other
 * machines.
 */
export function checkRoutes(routes: string, ownRanges: readonly string[] = []): readonly MachineCheck[] {
  const lines = routes.split("\n").slice(1);
  const others = lines.flatMap((line) => {
    const [device = "", destination = "", , , , , , maskText = ""] = line.trim().split(/\s+/);
    if (device === "" || OWN_DEVICES.test(device) || destination === "00000000") return [];
    const [network, mask] = [fromHex(destination), fromHex(maskText)];
    return ownRanges.includes(rangeText(network, mask)) ? [] : [{ device, network, mask }];
  });
  return OURS.flatMap(({ what, network, bits }): readonly MachineCheck[] => {
    const own = { network: numberOf(network), mask: (-1 << (32 - bits)) >>> 0 };
    const isShared = (other: (typeof others)[number]): boolean => {
      const mask = startOf(own.mask, other.mask);
      return startOf(own.network, mask) === startOf(other.network, mask);
    };
    const devices = [...new Set(others.filter(isShared).map(({ device }) => device))];
    if (devices.length === 0) return [];
    return [
      {
        level: "limited",
        text: `${what} have addresses of ${network}/${bits}, which ${devices.join(", ")} leads to as well: while a node runs here, other machines with such addresses are out of reach`,
      },
    ];
  });
}
