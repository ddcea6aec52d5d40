import type { LabelSelector, Namespace, NetworkPolicy, NetworkPolicyPeer, NetworkPolicyPort, Node, Pod } from "../../../kube/api/index.ts";
import { fromLabelSelector, type JsonObject, matchesLabels } from "../../../kube/meta/index.ts";
import { pushAll } from "../../../lib/base/index.ts";
import { admittedTunnelAddresses } from "./tunnel-addresses.ts";
import type { Gate, Guard, NamedPlace, Peers, PolicyRules, PortRange, Ports, Way } from "./types.ts";

export interface PoliciesInput {
  readonly policies: readonly NetworkPolicy[];
  readonly namespaces: readonly Namespace[];
  /** Pods of the whole cluster. */
  readonly pods: readonly Pod[];
  readonly nodes?: readonly Node[];
  readonly nodeName: string;
  /** Default: IPv4. Addresses and blocks of the other family have rules of their own. */
  readonly family?: "IPv4" | "IPv6";
}
const WAYS = { in: "Ingress", out: "Egress" } as const;
const PORT_MAX = 65_535;

/** The peers that may connect to this node's pods, in a fixed order. */
export function policyRules({ policies, namespaces, pods, nodes = [], nodeName, family = "IPv4" }: PoliciesInput): PolicyRules {
  const cluster = new ClusterPods(pods, namespaces, family);
  const own = [...cluster.pods].filter(({ spec }) => spec.nodeName === nodeName);
  const gates: Gate[] = [];
  const gatesOf = new Map<Pod, Record<Way, string[] | undefined>>(own.map((pod) => [pod, { in: undefined, out: undefined }]));
  for (const policy of [...policies].sort((a, b) => (uidOf(a) < uidOf(b) ? -1 : 1))) {
    const isSelected = matcher(policy.spec.podSelector);
    const selected = own.filter((pod) => pod.metadata.namespace === policy.metadata.namespace && isSelected(pod.metadata.labels));
    if (selected.length === 0) continue;
    for (const way of ["in", "out"] as const) {
      if (!policy.spec.policyTypes.includes(WAYS[way])) continue;
      const made = gatesFor(policy, { way, selected, cluster, nodes });
      pushAll(gates, made);
      for (const pod of selected) {
        const known = gatesOf.get(pod);
        if (known !== undefined) known[way] = [...(known[way] ?? []), ...made.map(({ name }) => name)];
      }
    }
  }
  const entries = [...gatesOf];
  const guards = entries.flatMap(([pod, { in: into, out }]): readonly Guard[] =>
    cluster.addressesOf(pod).map((address) => ({ address, in: into, out })),
  );
  const isStarting = (way: Way): boolean =>
    entries.some(([pod, ofPod]) => cluster.addressesOf(pod).length === 0 && ofPod[way] !== undefined);
  return {
    gates,
    guards: guards.sort((a, b) => (a.address < b.address ? -1 : 1)),
    isStarting: { in: isStarting("in"), out: isStarting("out") },
  };
}

/** Pods with a network of their own that have not ended, by namespace. */
class ClusterPods {
  readonly pods: readonly Pod[];
  readonly #namespaces: readonly Namespace[];
  readonly #byNamespace = new Map<string, Pod[]>();
  readonly #isSix: boolean;
  constructor(pods: readonly Pod[], namespaces: readonly Namespace[], family: "IPv4" | "IPv6") {
    this.#isSix = family === "IPv6";
    this.pods = pods.filter(({ spec, status }) => spec.hostNetwork !== true && !OVER.has(status?.phase ?? ""));
    this.#namespaces = namespaces;
    for (const pod of this.pods) {
      const namespace = pod.metadata.namespace ?? "";
      const known = this.#byNamespace.get(namespace);
      if (known === undefined) this.#byNamespace.set(namespace, [pod]);
      else known.push(pod);
    }
  }
  /** An address or a block. */
  isOfFamily(range: string): boolean {
    return range !== "" && range.includes(":") === this.#isSix;
  }
  addressesOf({ status }: Pod): readonly string[] {
    const all = status?.podIPs?.map(({ ip }) => ip) ?? [status?.podIP ?? ""];
    return all.filter((address) => this.isOfFamily(address));
  }
  peersOf({ namespaceSelector, podSelector }: NetworkPolicyPeer, namespace: string): readonly Pod[] {
    const isPeer = podSelector === undefined ? () => true : matcher(podSelector);
    return this.#names(namespaceSelector, namespace)
      .flatMap((name) => this.#byNamespace.get(name) ?? [])
      .filter(({ metadata }) => isPeer(metadata.labels));
  }
  #names(selector: LabelSelector | undefined, own: string): readonly string[] {
    if (selector === undefined) return [own];
    const isSelected = matcher(selector);
    return this.#namespaces.filter(({ metadata }) => isSelected(metadata.labels)).map(({ metadata }) => metadata.name ?? "");
  }
}
/** Their addresses may belong to others already. */
const OVER: ReadonlySet<string> = new Set(["Succeeded", "Failed"]);

interface Selected {
  readonly way: Way;
  /** This node's pods that the policy selects. */
  readonly selected: readonly Pod[];
  readonly cluster: ClusterPods;
  readonly nodes: readonly Node[];
}
function gatesFor({ metadata, spec }: NetworkPolicy, { way, selected, cluster, nodes }: Selected): readonly Gate[] {
  const rules =
    way === "in"
      ? (spec.ingress ?? []).map(({ from, ports }) => ({ peers: from, ports }))
      : (spec.egress ?? []).map(({ to, ports }) => ({ peers: to, ports }));
  return rules.map(({ peers = [], ports = [] }, i): Gate => {
    const peerPods = peers.flatMap((peer) => (peer.ipBlock === undefined ? cluster.peersOf(peer, metadata.namespace ?? "") : []));
    const blocks = peers.flatMap(({ ipBlock }) => (ipBlock === undefined || !cluster.isOfFamily(ipBlock.cidr) ? [] : [ipBlock]));
    const tunnels = way === "in" ? blocks.flatMap((block) => admittedTunnelAddresses(block, nodes)) : [];
    const among: Peers =
      peers.length === 0
        ? { kind: "all" }
        : {
            kind: "some",
            pods: [...new Set([...peerPods.flatMap((pod) => cluster.addressesOf(pod)), ...tunnels])].sort(),
            blocks: blocks.map(({ cidr, except = [] }) => ({ range: cidr, except: except.filter((one) => cluster.isOfFamily(one)) })),
          };
    // A port's name is looked up where the connection goes to. A block may hold any pod.
    const targets = way === "in" ? selected : peers.length === 0 || blocks.length > 0 ? cluster.pods : peerPods;
    return { name: `${way}.${metadata.uid}/${i}`, way, peers: among, ports: portsOf(ports, targets, cluster) };
  });
}
function portsOf(ports: readonly NetworkPolicyPort[], targets: readonly Pod[], cluster: ClusterPods): Ports {
  if (ports.length === 0) return { kind: "all" };
  return {
    kind: "some",
    ranges: ports.flatMap(({ protocol, port, endPort }): readonly PortRange[] => {
      if (typeof port === "string") return [];
      return [{ protocol: protocol.toLowerCase(), first: port ?? 0, last: endPort ?? port ?? PORT_MAX }];
    }),
    places: ports.flatMap(({ protocol, port }) => (typeof port === "string" ? placesOf({ targets, cluster }, port, protocol) : [])),
  };
}
const placesOf = (
  { targets, cluster }: { readonly targets: readonly Pod[]; readonly cluster: ClusterPods },
  name: string,
  protocol: string,
): readonly NamedPlace[] =>
  targets.flatMap((pod) =>
    [...pod.spec.containers, ...(pod.spec.initContainers ?? [])]
      .flatMap(({ ports = [] }) => ports)
      .filter((port) => port.name === name && port.protocol === protocol)
      .flatMap(({ containerPort }) =>
        cluster.addressesOf(pod).map((address) => ({ address, protocol: protocol.toLowerCase(), port: containerPort })),
      ),
  );

/** One that is not valid selects nothing. */
function matcher(selector: LabelSelector): (labels: Readonly<Record<string, string>> | undefined) => boolean {
  const parsed = fromLabelSelector(selector as unknown as JsonObject);
  return (labels) => parsed !== undefined && matchesLabels(parsed, labels);
}
const uidOf = ({ metadata }: NetworkPolicy): string => metadata.uid ?? "";
