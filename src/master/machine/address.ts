import { readFileSync } from "node:fs";
import { isIP } from "node:net";
import { networkInterfaces } from "node:os";

// A machine set up by `trimast init` or `trimast join` advertises one IP address. These functions choose it, and detect
// when DHCP has changed it. "Link" means a network interface, as in `ip link`.

export interface LinkAddress {
  readonly link: string;
  readonly address: string;
}

/** Name prefixes of the interfaces that belong to pods, tunnels and container engines. Trimast's own begin with "tri". */
const VIRTUAL_LINK_PREFIXES = ["tri", "docker", "cni", "veth", "virbr", "br-", "flannel"];
const isLinkLocal = (address: string): boolean => address.startsWith("169.254.") || address.startsWith("fe80:");

/** Lists the addresses of all links that are up, except loopback and link-local ones. */
export const listLocalAddresses = (): readonly LinkAddress[] =>
  Object.entries(networkInterfaces()).flatMap(([link, all = []]) =>
    all.flatMap(({ address, internal }) => (internal || isLinkLocal(address) ? [] : [{ link, address }])),
  );

/** Returns the address at which other machines most likely reach this one. It prefers the link of the default route, and then IPv4. */
export function chooseDefaultAddress(
  localAddresses: readonly LinkAddress[] = listLocalAddresses(),
  defaultRouteLink = readDefaultRouteLink(),
): LinkAddress | undefined {
  const rank = ({ link, address }: LinkAddress): number => (link === defaultRouteLink ? 0 : 2) + (isIP(address) === 4 ? 0 : 1);
  const candidates = localAddresses.filter(
    ({ link }) => link === defaultRouteLink || !VIRTUAL_LINK_PREFIXES.some((prefix) => link.startsWith(prefix)),
  );
  return candidates.toSorted((a, b) => rank(a) - rank(b))[0];
}

function readDefaultRouteLink(): string | undefined {
  try {
    const routes = readFileSync("/proc/net/route", "utf8")
      .split("\n")
      .map((line) => line.split("\t"));
    return routes.find(([, destination, , , , , , mask]) => destination === "00000000" && mask === "00000000")?.[0];
  } catch {
    // Only Linux has the file.
    return undefined;
  }
}

/**
 * Returns the address that has replaced `address` on its link, or undefined if the machine still has `address` or the
 * link has no other. `virtualIp` is the cluster's shared API address, which is ignored because it moves between machines.
 */
export function findReplacementAddress(
  { link, address }: LinkAddress,
  virtualIp: string | undefined,
  localAddresses = listLocalAddresses(),
): string | undefined {
  if (localAddresses.some((local) => local.address === address)) return undefined;
  return localAddresses.find((local) => local.link === link && isIP(local.address) === isIP(address) && local.address !== virtualIp)
    ?.address;
}

export const httpsUrl = (host: string, port: number): string => `https://${isIP(host) === 6 ? `[${host}]` : host}:${port}`;
