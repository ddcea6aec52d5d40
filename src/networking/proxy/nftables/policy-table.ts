import type { Gate, Guard, Peers, PolicyRules, Ports, Way } from "../policies/index.ts";
import type { Family } from "../rules/index.ts";
import { DIALECTS, type Dialect } from "./dialect.ts";
import type { FrameFacts } from "./frame.ts";
import type { TableContent } from "./table.ts";

/** After the translation to a pod's address, and before packets leave for the machine's own network. */
const TRANSLATED = -85;
const ESTABLISHED = "ct state established,related accept";
/** IPv6 finds hardware addresses by packets that a filter sees. */
const NEIGHBOURS = "icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert, nd-router-solicit } accept";
const ADDRESS = { in: "saddr", out: "daddr" } as const;

/**
 * The part of the table of policies that does not depend on them. What the node itself sends to its pods passes neither chain, and what pods send to
 * the node is let through.
 */
export function policyFrame({ table, linkGroup, podRange, family = "IPv4" }: Omit<FrameFacts, "exit">): string {
  const { ip, type } = DIALECTS[family];
  return `add table ${ip} ${table}
delete table ${ip} ${table}
table ${ip} ${table} {
  map in { type ${type} : verdict; }
  map out { type ${type} : verdict; }
  chain others.in { }
  chain others.out { }
  chain sending {
    type filter hook prerouting priority ${TRANSLATED}; policy accept;
    iifgroup != ${linkGroup} accept
    ${ESTABLISHED}
    fib daddr type local accept
    ${family === "IPv6" ? NEIGHBOURS : ""}
    ${ip} saddr vmap @out
    ${ip} saddr ${podRange} goto others.out
  }
  chain receiving {
    type filter hook forward priority 0; policy accept;
    oifgroup != ${linkGroup} accept
    ${ESTABLISHED}
    ${ip} daddr vmap @in
    ${ip} daddr ${podRange} goto others.in
  }
}
`;
}

/** Pods share the chains of rules, and each has a short one of its own. */
export function policyContent({ gates, guards, isStarting }: PolicyRules, family: Family = "IPv4"): TableContent {
  const dialect = DIALECTS[family];
  const chains = new Map<string, readonly string[]>();
  const memories = new Map<string, string>();
  const elements = new Map<string, ReadonlyMap<string, string>>();
  const addSet = (name: string, type: string, keys: readonly string[]): void => {
    if (keys.length === 0) return;
    memories.set(name, `type ${type};`);
    elements.set(name, new Map(keys.map((key) => [key, ""])));
  };
  for (const gate of gates) {
    const { name, peers, ports } = gate;
    if (peers.kind === "some") addSet(`pods.${name}`, dialect.type, peers.pods);
    const places = ports.kind === "some" ? ports.places : [];
    addSet(
      `places.${name}`,
      `${dialect.type} . inet_proto . inet_service`,
      places.map(({ address, protocol, port }) => `${address} . ${protocol} . ${port}`),
    );
    chains.set(name, gateRules(dialect, gate));
  }
  for (const way of ["in", "out"] as const) {
    chains.set(`others.${way}`, isStarting[way] ? ["drop"] : []);
    for (const guard of guards) if (guard[way] !== undefined) chains.set(chainOf(dialect, guard, way), guardRules(dialect, guard, way));
    const verdicts = guards.map((guard): [string, string] => [
      guard.address,
      guard[way] === undefined ? "accept" : `goto ${chainOf(dialect, guard, way)}`,
    ]);
    elements.set(way, new Map(verdicts));
  }
  return { chains, memories, elements };
}
const chainOf = ({ name }: Dialect, { address }: Guard, way: Way): string => `pod.${way}.${name(address)}`;
/** A pod reaches itself by a service whatever policies say. */
const guardRules = ({ ip }: Dialect, guard: Guard, way: Way): readonly string[] => [
  `${ip} ${ADDRESS[way]} ${guard.address} accept`,
  ...(guard[way] ?? []).map((gate) => `jump ${gate}`),
  "drop",
];
const gateRules = (dialect: Dialect, { name, way, peers, ports }: Gate): readonly string[] =>
  peerMatches(dialect, name, way, peers).flatMap((peer) => portMatches(dialect, name, ports).map((port) => `${peer}${port}accept`));

function peerMatches({ ip }: Dialect, gate: string, way: Way, peers: Peers): readonly string[] {
  if (peers.kind === "all") return [""];
  const address = `${ip} ${ADDRESS[way]}`;
  return [
    ...(peers.pods.length === 0 ? [] : [`${address} @pods.${gate} `]),
    ...peers.blocks.map(({ range, except }) => `${address} ${range} ${except.map((one) => `${address} != ${one} `).join("")}`),
  ];
}
function portMatches({ ip }: Dialect, gate: string, ports: Ports): readonly string[] {
  if (ports.kind === "all") return [""];
  return [
    ...ports.ranges.map(({ protocol, first, last }) => `${protocol} dport ${first === last ? first : `${first}-${last}`} `),
    ...(ports.places.length === 0 ? [] : [`${ip} daddr . meta l4proto . th dport @places.${gate} `]),
  ];
}
