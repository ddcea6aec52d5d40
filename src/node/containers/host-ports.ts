import type { PortMapping } from "../cri/api/index.ts";

export interface ForwardedPod {
  /** Also the name of the link to the pod. */
  readonly table: string;
  readonly address: string;
  readonly ports: readonly PortMapping[];
}

const ANY_ADDRESS = ["", "0.0.0.0", "::"];
const IPV4 = /^\d{1,3}(?:\.\d{1,3}){3}$/;
const IPV6 = /^[0-9a-f.]*:[0-9a-f:.]*$/i;
/** nftables 1.0.6 knows the name `dstnat` in prerouting only. */
const RAW = -300;
const DESTINATION = -100;
const SOURCE = 100;

/** Ports of the machine that lead to the pod. `hostIp` is empty for all addresses; ports for addresses of the other family are left out. */
export const forwardsOf = (ports: readonly PortMapping[], ofFamily = IPV4): readonly PortMapping[] =>
  ports
    .filter(({ hostPort, hostIp }) => hostPort > 0 && (ANY_ADDRESS.includes(hostIp) || ofFamily.test(hostIp)))
    .map((port) => (ANY_ADDRESS.includes(port.hostIp) ? { ...port, hostIp: "" } : port));
/** Those that lead to the pod's address of IPv6. */
export const secondForwardsOf = (ports: readonly PortMapping[]): readonly PortMapping[] => forwardsOf(ports, IPV6);

const chain = (hook: string, priority: number, rules: readonly string[]): readonly string[] => [
  `  chain ${hook} {`,
  `    type nat hook ${hook} priority ${priority}; policy accept;`,
  ...rules,
  "  }",
];
/**
 * Rules for nft that send ports of the machine to a pod; undefined if it has none. Each pod has a table of its own, which goes with it. Connections
 * that come from the pod itself, or from the machine's loopback, get an address to which the pod can answer.
 */
export function hostPortRules({ table, address, ports }: ForwardedPod): string | undefined {
  const forwards = forwardsOf(ports).map(({ hostIp, hostPort, containerPort, protocol }) => {
    const isLocal = hostIp === "" ? "fib daddr type local" : `ip daddr ${hostIp}`;
    return `    ${isLocal} ${protocol.toLowerCase()} dport ${hostPort} dnat to ${address}:${containerPort}`;
  });
  if (forwards.length === 0) return undefined;
  return [
    `table ip ${table} {`,
    // The link takes packets for loopback addresses, which lead from the machine to the pod; the pod must not send them.
    "  chain protect {",
    `    type filter hook prerouting priority ${RAW}; policy accept;`,
    `    iifname ${table} ip daddr 127.0.0.0/8 drop`,
    "  }",
    ...chain("prerouting", DESTINATION, forwards),
    ...chain("output", DESTINATION, forwards),
    ...chain("postrouting", SOURCE, [`    ip daddr ${address} ip saddr { 127.0.0.0/8, ${address} } ct status dnat masquerade`]),
    "}",
    "",
  ].join("\n");
}

/** The same for the pod's address of IPv6. The kernel lets no loopback address of that family leave the machine: clients then use the other one. */
export function secondHostPortRules({ table, address, ports }: ForwardedPod): string | undefined {
  const forwards = secondForwardsOf(ports).map(({ hostIp, hostPort, containerPort, protocol }) => {
    const isLocal = hostIp === "" ? "ip6 daddr != ::1 fib daddr type local" : `ip6 daddr ${hostIp}`;
    return `    ${isLocal} ${protocol.toLowerCase()} dport ${hostPort} dnat to [${address}]:${containerPort}`;
  });
  if (forwards.length === 0) return undefined;
  return [
    `table ip6 ${table} {`,
    ...chain("prerouting", DESTINATION, forwards),
    ...chain("output", DESTINATION, forwards),
    ...chain("postrouting", SOURCE, [`    ip6 daddr ${address} ip6 saddr ${address} ct status dnat masquerade`]),
    "}",
    "",
  ].join("\n");
}
