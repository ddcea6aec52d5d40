import type { NodeNetwork } from "../network/index.js";
import { type Backend, familyOf, type ServiceRule } from "./rules/index.js";

// Deletes the conntrack entries that a change of the Service rules has made stale: UDP flows, as kube-proxy does, and TCP connections
// whose SYN got no response. A new connection that reuses the source port of such an entry would go to its backend, and prolong it.

/** At most this many conntrack entries are deleted at a time. The rest expire in the kernel. */
const FLOWS_MAX = 256;
/** This fits about 80,000 entries. */
const LISTING_BYTES_MAX = 16 * 1024 * 1024;
/** The flags of `conntrack` that select entries which can be deleted without breaking a connection. */
const DELETABLE = { udp: ["--proto", "udp"], tcp: ["--proto", "tcp", "--state", "SYN_SENT"] } as const;
type Protocol = keyof typeof DELETABLE;

type Rules = readonly ServiceRule[];
interface Flow {
  /** The destination address. It is undefined for a node port, which matches any of the node's addresses. */
  readonly address: string | undefined;
  readonly port: number;
  readonly backend: Backend;
}
function listFlows({ clusterIp, externalIps, balancerIps, port, nodePort, serving: servingBackends }: ServiceRule): readonly Flow[] {
  const frontends = [
    ...[clusterIp, ...externalIps, ...balancerIps].map((address) => ({ address, port })),
    ...(nodePort === undefined ? [] : [{ address: undefined, port: nodePort }]),
  ];
  return servingBackends.flatMap((backend) => frontends.map((frontend) => ({ ...frontend, backend })));
}
/**
 * Returns the flows that clients may have started to an external IP, load balancer IP or node port before it was assigned
 * to the Service. Such flows were never NATed, so conntrack records the original destination as their backend. Cluster IPs
 * have no such flows, because packets to unassigned cluster IPs are dropped.
 */
function listUntranslatedFlows({ externalIps, balancerIps, port, nodePort }: ServiceRule, nodeAddress: string): readonly Flow[] {
  const frontends = [
    ...[...externalIps, ...balancerIps].map((address) => ({ address, port })),
    ...(nodePort === undefined ? [] : [{ address: nodeAddress, port: nodePort }]),
  ];
  return frontends.map((frontend) => ({ ...frontend, backend: frontend }));
}
/** Returns the flows that are in `rules` but not in `others`. */
function flowsMissingFrom(rules: Rules, others: Rules, getFlows: (rule: ServiceRule) => readonly Flow[]): readonly Flow[] {
  const indexFlows = (ruleList: Rules): ReadonlyMap<string, Flow> => {
    const flows = ruleList.flatMap(getFlows);
    return new Map(flows.map((flow) => [`${flow.address} ${flow.port} ${flow.backend.address} ${flow.backend.port}`, flow]));
  };
  const otherFlows = indexFlows(others);
  return [...indexFlows(rules)].filter(([key]) => !otherFlows.has(key)).map(([, flow]) => flow);
}

/**
 * Returns the flows that a change of the rules makes stale. kube-proxy instead compares the whole conntrack table with its
 * endpoints. That would also delete the flows of other nodes and clusters on this machine, which use the same Service addresses.
 */
export function findStaleFlows(before: Rules, current: Rules, nodeAddress: string, protocol: Protocol): readonly Flow[] {
  const selectChanged = (rules: Rules, others: ReadonlySet<ServiceRule>): Rules =>
    rules.filter((rule) => rule.protocol === protocol && !others.has(rule));
  const [removed, added] = [selectChanged(before, new Set(current)), selectChanged(current, new Set(before))];
  return [
    ...flowsMissingFrom(removed, added, listFlows),
    ...flowsMissingFrom(added, removed, (rule) => listUntranslatedFlows(rule, nodeAddress)),
  ];
}

/**
 * The kernel keeps sending a flow's packets to its first backend, and clients do not notice when that is gone. If the `conntrack` program
 * is missing, the entries last as long as the client keeps sending.
 */
export async function deleteStaleFlows(network: NodeNetwork, before: Rules, current: Rules, nodeAddress: string): Promise<void> {
  await deleteConntrackEntries(network, findStaleFlows(before, current, nodeAddress, "udp"), "udp");
  await deleteConntrackEntries(network, await selectUnanswered(network, findStaleFlows(before, current, nodeAddress, "tcp")), "tcp");
}

/** Most endpoints leave without an unanswered connection, so one listing saves a process for each of them. */
async function selectUnanswered(network: NodeNetwork, flows: readonly Flow[]): Promise<readonly Flow[]> {
  const silentAddresses = new Set<string | undefined>();
  for (const family of new Set(flows.map(({ backend }) => familyOf(backend.address).toLowerCase()))) {
    const command = ["conntrack", "--dump", "--family", family, ...DELETABLE.tcp];
    const listing = await network.try(command, { outputBytesMax: LISTING_BYTES_MAX }).catch(() => undefined);
    for (const [, address] of listing?.stdout.matchAll(/\[UNREPLIED\] src=(\S+)/g) ?? []) silentAddresses.add(address);
  }
  return flows.filter(({ backend }) => silentAddresses.has(backend.address));
}

async function deleteConntrackEntries(network: NodeNetwork, flows: readonly Flow[], protocol: Protocol): Promise<void> {
  for (const { address, port, backend } of flows.slice(0, FLOWS_MAX)) {
    const family = familyOf(backend.address).toLowerCase();
    const frontend = [...(address === undefined ? [] : ["--orig-dst", address]), "--orig-port-dst", `${port}`];
    const reply = ["--reply-src", backend.address, "--reply-port-src", `${backend.port}`];
    const command = ["conntrack", "--delete", "--family", family, ...DELETABLE[protocol], ...frontend, ...reply];
    // `network.try` runs the command in the node's network namespace, and accepts any exit code. It rejects if the command
    // could not be run, for example because it is not installed, and then the remaining flows are skipped.
    const result = await network.try(command).catch(() => undefined);
    if (result === undefined) return;
  }
}
