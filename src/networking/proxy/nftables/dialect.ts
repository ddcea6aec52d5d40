import type { Backend, Family } from "../rules/index.ts";

/** How nftables speaks of the addresses of one family. Each has a table of its own: `ip` and `ip6` in its name and its rules. */
export interface Dialect {
  readonly ip: "ip" | "ip6";
  readonly type: "ipv4_addr" | "ipv6_addr";
  readonly loopback: string;
  place(backend: Backend): string;
  /** Names of chains and sets have no colons. */
  name(address: string): string;
}
export const DIALECTS: Readonly<Record<Family, Dialect>> = {
  IPv4: {
    ip: "ip",
    type: "ipv4_addr",
    loopback: "127.0.0.0/8",
    place: ({ address, port }) => `${address}:${port}`,
    name: (address) => address,
  },
  IPv6: {
    ip: "ip6",
    type: "ipv6_addr",
    loopback: "::1",
    place: ({ address, port }) => `[${address}]:${port}`,
    name: (address) => address.replaceAll(":", "-"),
  },
};
