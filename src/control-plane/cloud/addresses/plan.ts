import type { EndpointSlice, Ingress, LoadBalancerIngress, Node, Service } from "../../../kube/api/index.ts";
import { type PortReport, portKey, readPortReport } from "../../../kube/meta/index.ts";
import { isLoadBalancerNode, relayedPorts } from "../balancing/index.ts";

// Computes the addresses for the status of LoadBalancer Services and Ingresses. There is no external load balancer:
// nodes open the ports themselves and report them on their Node object (`PortReport`), and the addresses of those nodes
// are published.

const NOT_OPEN = 0;

/** A node that can accept load balancer traffic. */
export interface BalancerNode {
  readonly addresses: readonly string[];
  readonly report: PortReport;
}

export const findBalancerNodes = (nodes: readonly Node[]): readonly BalancerNode[] =>
  nodes.filter(isLoadBalancerNode).flatMap((node) => {
    const report = readPortReport(node, "load-balancer");
    return report === undefined ? [] : [{ addresses: report.addresses.map((ip) => addressForPods(ip, node)), report }];
  });

/**
 * A node without a network connection has only its loopback address, which inside a pod would mean the pod itself. In that case, this
 * returns the node's own address in its pod CIDR, which is the first one (10.244.1.1 in 10.244.1.0/24).
 */
function addressForPods(ip: string, { spec }: Node): string {
  const octets = spec?.podCIDR?.split("/")[0]?.split(".") ?? [];
  if (!ip.startsWith("127.") || octets.length !== 4) return ip;
  return octets.with(3, String(Number(octets[3]) + 1)).join(".");
}

export interface BalancerInputs {
  readonly balancerNodes: readonly BalancerNode[];
  readonly nodes: readonly Node[];
  /** The Service's own EndpointSlices. */
  readonly slices: readonly EndpointSlice[];
  /** The EndpointSlice default/kubernetes. */
  readonly apiServerSlice: EndpointSlice | undefined;
}

/** Returns the addresses of the nodes that have all ports of the Service open, IPv4 first. */
export function balancerAddresses(
  service: Service,
  { balancerNodes, nodes, slices, apiServerSlice }: BalancerInputs,
): readonly LoadBalancerIngress[] {
  const candidates = addressesWithOpenPorts(service, balancerNodes);
  const conflicting = conflictingApiServerAddresses(service, apiServerSlice);
  const usable = uniqueSortedByAddress(candidates.filter(({ ip }) => !conflicting.includes(ip)));
  if (service.spec.externalTrafficPolicy !== "Local") return usable;

  // With the policy "Local", a node without a ready pod of the Service drops the traffic.
  const podHostAddresses = addressesWithPods(nodes, slices);
  const withPods = usable.filter(({ ip }) => podHostAddresses.has(ip));
  // If no node has such a pod, keep all addresses, because tools such as `helm install --wait` wait for the Service to get one.
  return withPods.length > 0 ? withPods : usable;
}

function addressesWithOpenPorts(service: Service, balancerNodes: readonly BalancerNode[]) {
  // Nodes relay a Service's TCP and UDP ports, but not its SCTP ports.
  const servicePorts = relayedPorts(service);
  const hasIpv6 = service.spec.clusterIPs?.some(isIpv6) === true;
  return balancerNodes.flatMap(({ addresses, report }) => {
    // This maps each Service port, such as "TCP/80", to the port that the node has opened for it.
    const openPortsByKey = report.balancers[service.metadata.uid] ?? {};
    const ports = servicePorts.map((entry) => ({ port: openPortsByKey[portKey(entry)] ?? NOT_OPEN, protocol: entry.protocol ?? "TCP" }));
    if (ports.length === 0 || ports.some(({ port }) => port === NOT_OPEN)) return [];
    // A node without a packet filter relays the traffic through a userspace proxy.
    const ipMode = report.hasFilter ? ("VIP" as const) : ("Proxy" as const);
    return addresses.filter((ip) => hasIpv6 || !isIpv6(ip)).map((ip) => ({ ip, ipMode, ports }));
  });
}

/**
 * If the Service uses the API servers' port, their addresses must not be published for it. Every node would route that address and
 * port to the Service, and lose its connection to the control plane.
 */
function conflictingApiServerAddresses(service: Service, apiServerSlice: EndpointSlice | undefined): readonly string[] {
  const isApiPort = (port: number) => apiServerSlice?.ports?.some((entry) => entry.port === port);
  const usesApiPort = relayedPorts(service).some(({ port, protocol }) => protocol !== "UDP" && isApiPort(port));
  return usesApiPort ? (apiServerSlice?.endpoints ?? []).flatMap(({ addresses }) => addresses) : [];
}

function addressesWithPods(nodes: readonly Node[], slices: readonly EndpointSlice[]): ReadonlySet<string> {
  const ready = slices.flatMap(({ endpoints }) => endpoints ?? []).filter(({ conditions }) => conditions?.ready !== false);
  const names = new Set(ready.map(({ nodeName }) => nodeName));
  return new Set(nodes.filter(({ metadata }) => names.has(metadata.name)).flatMap(nodeAddresses));
}

const HTTP_PORT = 80;
type IngressAddress = NonNullable<NonNullable<NonNullable<Ingress["status"]>["loadBalancer"]>["ingress"]>[number];

/** Returns the addresses of the ready nodes that serve Ingresses. */
export function ingressAddresses(nodes: readonly Node[]): readonly IngressAddress[] {
  return uniqueSortedByAddress(nodes.flatMap(reportedIngressAddresses));
}

function reportedIngressAddresses(node: Node): readonly IngressAddress[] {
  const report = readPortReport(node, "ingress");
  const ip = report?.addresses[0];
  const openPorts = report?.ingress ?? [];
  if (ip === undefined || openPorts.length === 0) return [];
  const usesStandardPort = openPorts[0] === HTTP_PORT;
  return [usesStandardPort ? { ip } : { ip, ports: openPorts.map((port) => ({ port, protocol: "TCP" })) }];
}

const isIpv6 = (ip: string): boolean => ip.includes(":");
const nodeAddresses = ({ status }: Node): readonly string[] => (status?.addresses ?? []).map(({ address }) => address);

/** Sorts IPv4 first. Duplicates occur because several nodes may run on one host. */
function uniqueSortedByAddress<T extends { readonly ip?: string }>(entries: readonly T[]): readonly T[] {
  const sortKey = ({ ip }: T): string => `${isIpv6(ip ?? "") ? 6 : 4} ${ip}`;
  const unique = new Map(entries.map((entry) => [sortKey(entry), entry]));
  return [...unique].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, entry]) => entry);
}
