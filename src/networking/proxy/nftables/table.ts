import type { Backend, Family, Protocol, ServiceRule, Target } from "../rules/index.ts";
import { DIALECTS, type Dialect } from "./dialect.ts";

/** The content of a table that follows the API's objects. Its frame stays as it is. */
export interface TableContent {
  /** Rules of each chain, by its name. */
  readonly chains: ReadonlyMap<string, readonly string[]>;
  /** Sets that come and go with the chains that use them: definitions by name. */
  readonly memories: ReadonlyMap<string, string>;
  /** Elements of maps and sets: by collection, then by key. The value of a set's element is empty. */
  readonly elements: ReadonlyMap<string, ReadonlyMap<string, string>>;
}
const choice = (count: number): string => `numgen random mod ${count}`;
/** Definitions, from the collection's name and the type of addresses. */
const map = (key: (type: string) => string) => (name: string, type: string) => `map ${name} { type ${key(type)} : verdict; }`;
const set = (key: (type: string) => string) => (name: string, type: string) => `set ${name} { type ${key(type)}; }`;
const ranges = set((type) => `${type}; flags interval`);
/** `type` cannot name the number that chooses, and what is named instead belongs to one protocol. */
const endpoints = (protocol: Protocol) => (name: string, type: string) => {
  const ip = type === DIALECTS.IPv6.type ? DIALECTS.IPv6.ip : DIALECTS.IPv4.ip;
  return `map ${name} { typeof ${ip} daddr . ${protocol} dport . ${choice(2)} : ${ip} daddr . ${protocol} dport; }`;
};
export const COLLECTIONS = {
  // Endpoints behind services' own addresses, numbered. Services with the same number of endpoints share a chain, since nft takes much longer for chains than for elements.
  "endpoints-tcp": endpoints("tcp"),
  "endpoints-udp": endpoints("udp"),
  "endpoints-sctp": endpoints("sctp"),
  services: map((type) => `${type} . inet_proto . inet_service`),
  "node-ports": map(() => "inet_proto . inet_service"),
  "cluster-ips": set((type) => type),
  refused: set((type) => `${type} . inet_proto . inet_service`),
  "refused-node-ports": set(() => "inet_proto . inet_service"),
  "service-ranges": ranges,
  "pod-ranges": ranges,
  // Pods that may reach themselves: they would not take packets from their own address.
  hairpins: set((type) => `${type} . ${type}`),
} as const satisfies Readonly<Record<string, (name: string, type: string) => string>>;
export type Collection = keyof typeof COLLECTIONS;

/** Packets with this mark leave with the node's address. kube-proxy uses the same bit for the same thing. */
export const MASQUERADE = "0x4000";
/** Clients that a service with affinity remembers. Source: kube-proxy has the same limit. */
const CLIENTS_MAX = 65_535;

export interface ClusterRanges {
  readonly services: readonly string[];
  /** Pod ranges of all nodes. */
  readonly pods: readonly string[];
}

/** `linkGroup`: of the links to this node's pods. `isOwnPod`: by address. */
export function tableContent(
  rules: readonly ServiceRule[],
  ranges: ClusterRanges,
  here: { readonly linkGroup: number; readonly family?: Family; isOwnPod(address: string): boolean },
): TableContent {
  const content = new Content(DIALECTS[here.family ?? "IPv4"]);
  for (const rule of rules) addRule(content, rule, here.linkGroup);
  for (const range of ranges.services) content.element("service-ranges", range);
  for (const range of ranges.pods) content.element("pod-ranges", range);
  for (const { inside, outsideFromHere } of rules)
    for (const target of inside === outsideFromHere ? [inside] : [inside, outsideFromHere])
      for (const { address } of backendsOf(target)) if (here.isOwnPod(address)) content.element("hairpins", `${address} . ${address}`);
  return content;
}
const backendsOf = (target: Target): readonly Backend[] => (target.kind === "to" ? target.backends : []);

class Content implements TableContent {
  readonly dialect: Dialect;
  readonly chains = new Map<string, readonly string[]>();
  readonly memories = new Map<string, string>();
  readonly elements = new Map<Collection, Map<string, string>>();
  constructor(dialect: Dialect) {
    this.dialect = dialect;
  }
  element(of: Collection, key: string, value = ""): void {
    const known = this.elements.get(of);
    if (known === undefined) this.elements.set(of, new Map([[key, value]]));
    else known.set(key, value);
  }
}

function addRule(content: Content, rule: ServiceRule, linkGroup: number): void {
  const { protocol, port, clusterIp, nodePort } = rule;
  content.element("cluster-ips", clusterIp);
  const inside = addInside(content, rule);
  // What has no chain is refused: every port of a cluster's address that no service has is.
  if (inside !== undefined) content.element("services", `${clusterIp} . ${protocol} . ${port}`, `goto ${inside}`);
  if (rule.externalIps.length + rule.balancerIps.length === 0 && nodePort === undefined) return;
  const outside = addOutside(content, rule, linkGroup);
  const guarded = outside && addGuard(content, rule, outside);
  const open = (address: string, chain: string | undefined): void =>
    chain === undefined
      ? content.element("refused", `${address} . ${protocol} . ${port}`)
      : content.element("services", `${address} . ${protocol} . ${port}`, `goto ${chain}`);
  for (const address of rule.externalIps) open(address, outside);
  for (const address of rule.balancerIps) open(address, guarded);
  if (nodePort === undefined) return;
  if (outside === undefined) content.element("refused-node-ports", `${protocol} . ${nodePort}`);
  else content.element("node-ports", `${protocol} . ${nodePort}`, `goto ${outside}`);
}

function addInside(content: Content, rule: ServiceRule): string | undefined {
  const { inside, protocol, port, clusterIp, affinitySeconds } = rule;
  if (inside.kind !== "to" || affinitySeconds > 0) return addTarget(content, rule, inside, "in");
  const { ip } = content.dialect;
  const count = inside.backends.length;
  const chain = `choose.${protocol}.${count}`;
  const way = `${ip} daddr . ${protocol} dport . ${choice(count)} map @endpoints-${protocol}`;
  content.chains.set(chain, [`meta l4proto ${protocol} dnat ${ip} to ${way}`]);
  for (const [i, backend] of inside.backends.entries())
    content.element(`endpoints-${protocol}`, `${clusterIp} . ${port} . ${i}`, `${backend.address} . ${backend.port}`);
  return chain;
}
/** The chain that chooses a backend; undefined: connections are refused. */
function addTarget(content: Content, rule: ServiceRule, target: Target, way: "in" | "all" | "local"): string | undefined {
  if (target.kind === "refuse") return undefined;
  if (target.kind === "drop") return "silence";
  const chain = `${way}.${rule.name}`;
  content.chains.set(
    chain,
    rule.affinitySeconds > 0 ? remembering(content, rule, target.backends) : [translate(content.dialect, rule, target.backends)],
  );
  return chain;
}
function translate({ ip, place }: Dialect, { protocol }: ServiceRule, backends: readonly Backend[]): string {
  const [first] = backends;
  if (backends.length === 1 && first !== undefined) return `meta l4proto ${protocol} dnat to ${place(first)}`;
  const places = backends.map(({ address, port }, i) => `${i} : ${address} . ${port}`).join(", ");
  return `meta l4proto ${protocol} dnat ${ip} to ${choice(backends.length)} map { ${places} }`;
}
/** Each backend has a set of the clients that it served last. */
function remembering(content: Content, rule: ServiceRule, backends: readonly Backend[]): readonly string[] {
  const { ip, type, name } = content.dialect;
  const chains = backends.map((backend) => {
    const own = `${rule.name}/${name(backend.address)}/${backend.port}`;
    const memory = `clients.${rule.affinitySeconds}.${own}`;
    content.memories.set(memory, `type ${type}; flags dynamic,timeout; timeout ${rule.affinitySeconds}s; size ${CLIENTS_MAX};`);
    content.chains.set(`to.${own}`, [`update @${memory} { ${ip} saddr }`, translate(content.dialect, rule, [backend])]);
    return { chain: `to.${own}`, memory };
  });
  return [
    ...chains.map(({ chain, memory }) => `${ip} saddr @${memory} goto ${chain}`),
    `${choice(chains.length)} vmap { ${chains.map(({ chain }, i) => `${i} : goto ${chain}`).join(", ")} }`,
  ];
}

const MARK = `meta mark set meta mark or ${MASQUERADE}`;
/** Connections to other addresses than the cluster's. */
function addOutside(content: Content, rule: ServiceRule, linkGroup: number): string | undefined {
  const fromHere = addTarget(content, rule, rule.outsideFromHere, "all");
  if (fromHere === undefined) return undefined;
  const chain = `out.${rule.name}`;
  if (!rule.keepsClient) content.chains.set(chain, [MARK, `goto ${fromHere}`]);
  else {
    const local = addTarget(content, rule, rule.outside, "local") ?? "silence";
    content.chains.set(chain, [
      `iifgroup ${linkGroup} goto ${fromHere}`,
      `fib saddr type local ${MARK}`,
      `fib saddr type local goto ${fromHere}`,
      `goto ${local}`,
    ]);
  }
  return chain;
}
function addGuard(content: Content, rule: ServiceRule, outside: string): string {
  if (rule.sourceRanges.length === 0 || rule.balancerIps.length === 0) return outside;
  const chain = `guard.${rule.name}`;
  content.chains.set(chain, [`${content.dialect.ip} saddr != { ${[...new Set(rule.sourceRanges)].join(", ")} } drop`, `goto ${outside}`]);
  return chain;
}
