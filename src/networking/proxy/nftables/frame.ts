import type { Backend, Family } from "../rules/index.ts";
import { DIALECTS } from "./dialect.ts";
import { COLLECTIONS, MASQUERADE } from "./table.ts";

export interface FrameFacts {
  readonly table: string;
  /** Group of the links to this node's pods. Packets of pods that belong to another node on this machine are left to that node. */
  readonly linkGroup: number;
  /** Range of this node's pods. */
  readonly podRange: string;
  /** Default: IPv4. */
  readonly family?: Family;
  /** Where this network has no way out: the port at which connections to the world are accepted, the machine's address, and the name servers. */
  readonly exit?: { readonly port: number; readonly machine: string; readonly dns: Backend };
}

/** Packets with this mark are delivered here, whatever their address. */
export const EXIT_MARK = "0x2000";
/** nftables 1.0.6 knows these priorities by name only in some hooks. */
const [RAW, TRANSLATE, AFTER, LATER, LEAVE] = [-300, -100, -90, -80, 100];

/** The part of the table that does not depend on services. Replaces a table that an earlier process left. */
export function tableFrame({ table, linkGroup, podRange, exit, family = "IPv4" }: FrameFacts): string {
  const { ip, type, loopback } = DIALECTS[family];
  const chain = (name: string, hook: string, rules: readonly string[]): readonly string[] => [
    `  chain ${name} {`,
    ...(hook === "" ? [] : [`    type ${hook}; policy accept;`]),
    ...rules.map((rule) => `    ${rule}`),
    "  }",
  ];
  const isMachine = `${ip} daddr != ${loopback} fib daddr type local`;
  const isOthers = `iifgroup != { 0, ${linkGroup} } return`;
  const isWorld = `fib daddr type != local ${ip} daddr != @pod-ranges`;
  const isOut = "meta l4proto tcp ct direction original ct status != dnat";
  const toWorld = `${isOut} ${isWorld}`;
  const mark = `meta mark set meta mark or ${EXIT_MARK}`;
  const exitChains =
    exit === undefined
      ? []
      : [
          ...chain("exit", `filter hook prerouting priority ${LATER}`, [
            `${toWorld} tproxy to :${exit.port} ${mark}`,
            // The machine's address is here too: its servers are meant where no pod of the node's network has the port.
            `iifgroup != ${linkGroup} return`,
            "socket transparent 0 return",
            `${isOut} ${ip} daddr ${exit.machine} tproxy to :${exit.port} ${mark}`,
          ]),
          // Connections of the node itself come back as arriving ones.
          ...chain("own-exit", `route hook output priority ${LATER}`, [`${toWorld} ${mark}`]),
        ];
  return [
    `add table ${ip} ${table}`,
    `delete table ${ip} ${table}`,
    `table ${ip} ${table} {`,
    ...Object.entries(COLLECTIONS).map(([name, define]) => `  ${define(name, type)}`),
    ...chain("silence", "", ["drop"]),
    ...chain("refuse", "", ["meta l4proto tcp reject with tcp reset", "reject"]),
    ...chain("translate", "", [
      `${ip} daddr . meta l4proto . th dport vmap @services`,
      `${isMachine} meta l4proto . th dport vmap @node-ports`,
      ...(exit === undefined ? [] : [`${isWorld} udp dport 53 dnat to ${exit.dns.address}:${exit.dns.port}`]),
    ]),
    // What is still for a service's address after the translation has no endpoint.
    ...chain("remains", "", [
      // Every packet passes here; those of connections that stand were let through before.
      "ct state established,related return",
      `${ip} daddr @cluster-ips goto refuse`,
      `${ip} daddr @service-ranges drop`,
      `${ip} daddr . meta l4proto . th dport @refused goto refuse`,
      `${isMachine} meta l4proto . th dport @refused-node-ports goto refuse`,
    ]),
    // Links to pods take packets for loopback addresses where the machine's own ports lead to pods; pods must not send them.
    ...chain("protect", `filter hook prerouting priority ${RAW}`, [`iifgroup ${linkGroup} ${ip} daddr ${loopback} drop`]),
    ...chain("arriving", `nat hook prerouting priority ${TRANSLATE}`, [isOthers, "jump translate"]),
    ...chain("own", `nat hook output priority ${TRANSLATE}`, ["jump translate"]),
    ...chain("arrived", `filter hook prerouting priority ${AFTER}`, [isOthers, "jump remains"]),
    ...chain("own-remains", `filter hook output priority ${AFTER}`, ["jump remains"]),
    ...exitChains,
    ...chain("leaving", `nat hook postrouting priority ${LEAVE}`, [
      `meta mark & ${MASQUERADE} == ${MASQUERADE} masquerade`,
      `${ip} saddr . ${ip} daddr @hairpins masquerade`,
      `${ip} saddr ${podRange} oifgroup != ${linkGroup} ${ip} daddr != @pod-ranges masquerade`,
    ]),
    "}",
    "",
  ].join("\n");
}
