import { isIPv6, SocketAddress } from "node:net";
import type { NodeNetwork } from "../network/index.ts";
import { type Backend, familyOf, type ServiceRule } from "./rules/index.ts";

// Deletes the conntrack entries that a change of the Service rules has made stale: UDP flows, as kube-proxy does, and TCP connections
// whose SYN got no response. A new connection that reuses the source port of such an entry would go to its backend, and prolong it.

/** At most this many flows of each protocol wait for their deletion. The entries of older ones last as long as their clients send. */
const WAITING_FLOWS_MAX = 4_096;
/** Each UDP flow takes a process. After this many, the TCP flows get a turn. */
const UDP_FLOWS_PER_TURN = 64;
/** This fits about 80,000 entries. */
const LISTING_BYTES_MAX = 16 * 1024 * 1024;
/** The flags of `conntrack` that select entries which can be deleted without breaking a connection. */
const DELETABLE = { udp: ["--proto", "udp"], tcp: ["--proto", "tcp", "--state", "SYN_SENT"] } as const;
type Protocol = keyof typeof DELETABLE;
/** In a line of `conntrack --dump`, this matches the original destination port, and the address and port of the backend. */
const UNANSWERED_ENTRY = /dport=(\d+) \[UNREPLIED\] src=(\S+) dst=\S+ sport=(\d+)/g;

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
 * Deletes the conntrack entries of stale flows. The kernel keeps sending a flow's packets to its first backend, and clients do not notice
 * when that is gone. If the `conntrack` program is missing, the entries last as long as the client keeps sending.
 */
export class StaleFlowDeleter {
  readonly #network: NodeNetwork;
  readonly #nodeAddress: string;
  readonly #waiting: Record<Protocol, Flow[]> = { udp: [], tcp: [] };
  #deleting: Promise<void> | undefined;
  #isStopped = false;

  constructor(network: NodeNetwork, nodeAddress: string) {
    this.#network = network;
    this.#nodeAddress = nodeAddress;
  }

  /** Resolves when the flows are deleted, and never rejects. Each flow takes a process, so the next change of rules should not wait. */
  rulesChanged(before: Rules, current: Rules): Promise<void> {
    if (this.#isStopped) return Promise.resolve();
    for (const protocol of ["udp", "tcp"] as const) {
      const stale = findStaleFlows(before, current, this.#nodeAddress, protocol);
      this.#waiting[protocol] = [...this.#waiting[protocol], ...stale].slice(-WAITING_FLOWS_MAX);
    }
    this.#deleting ??= this.#deleteWaiting();
    return this.#deleting;
  }
  stop(): void {
    this.#isStopped = true;
  }

  async #deleteWaiting(): Promise<void> {
    do {
      await this.#delete(await selectUnanswered(this.#network, this.#waiting.tcp.splice(0)), "tcp");
      await this.#delete(this.#waiting.udp.splice(0, UDP_FLOWS_PER_TURN), "udp");
    } while (!this.#isStopped && this.#waiting.udp.length + this.#waiting.tcp.length > 0);
    this.#deleting = undefined;
  }
  async #delete(flows: readonly Flow[], protocol: Protocol): Promise<void> {
    for (const flow of flows) {
      if (this.#isStopped) return;
      // `network.try` accepts any exit code. It rejects if the command could not be run, for example because it is not installed, and
      // then the remaining flows are skipped.
      const result = await this.#network.try(deleteCommand(flow, protocol)).catch(() => undefined);
      if (result === undefined) return;
    }
  }
}

const familyFlag = ({ backend }: Flow): "ipv4" | "ipv6" => (familyOf(backend.address) === "IPv6" ? "ipv6" : "ipv4");

/** Most endpoints leave without an unanswered connection, so one listing saves a process for each of them. */
async function selectUnanswered(network: NodeNetwork, flows: readonly Flow[]): Promise<readonly Flow[]> {
  const listed = new Set<string>();
  for (const family of new Set(flows.map(familyFlag))) {
    const command = ["conntrack", "--dump", "--family", family, ...DELETABLE.tcp];
    const listing = await network.try(command, { outputBytesMax: LISTING_BYTES_MAX }).catch(() => undefined);
    for (const [, ...fields] of listing?.stdout.matchAll(UNANSWERED_ENTRY) ?? []) listed.add(fields.join(" "));
  }
  return flows.filter(({ port, backend }) => listed.has(`${port} ${canonical(backend.address)} ${backend.port}`));
}

/** `conntrack` prints the shortest form of an IPv6 address, and an EndpointSlice may have another. */
const canonical = (address: string): string => (isIPv6(address) ? new SocketAddress({ address, family: "ipv6" }).address : address);

function deleteCommand(flow: Flow, protocol: Protocol): readonly string[] {
  const { address, port, backend } = flow;
  const frontend = [...(address === undefined ? [] : ["--orig-dst", address]), "--orig-port-dst", `${port}`];
  const reply = ["--reply-src", backend.address, "--reply-port-src", `${backend.port}`];
  return ["conntrack", "--delete", "--family", familyFlag(flow), ...DELETABLE[protocol], ...frontend, ...reply];
}
