import type { EndpointSlice, Ingress, LoadBalancerIngress, Node, Service } from "../../../kube/api/index.js";
import { isNodeReady, type PortReport, portKey, readPortReport, reportsAddons } from "../../../kube/meta/index.js";
import { isLoadBalancerNode, relayedPorts } from "../balancing/index.js";

// Computes the addresses for the status of LoadBalancer Services and Ingresses. There is no external load balancer:
// nodes open the ports themselves and report them on their Node object (`PortReport`), and the addresses of those nodes
// are published.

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
  return ip.startsWith("127.") && octets.length === 4 ? octets.with(3, String(Number(octets[3]) + 1)).join(".") : ip;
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
  const servicePorts = relayedPorts(service);
  const hasIpv6 = service.spec.clusterIPs?.some(isIpv6) === true;
  const candidates = balancerNodes.flatMap(({ addresses, report }) => {
    // This maps each Service port, such as "TCP/80", to the port that the node has opened for it.
    const openPortsByKey = report.balancers[service.metadata.uid] ?? {};
    const ports = servicePorts.map((entry) => ({ port: openPortsByKey[portKey(entry)] ?? 0, protocol: entry.protocol ?? "TCP" }));
    if (ports.length === 0 || ports.some(({ port }) => port === 0)) return [];
    // `hasFilter` means that the node's packet filter handles the traffic. Otherwise a userspace proxy relays it.
    const ipMode = report.hasFilter ? ("VIP" as const) : ("Proxy" as const);
    return addresses.filter((ip) => hasIpv6 || !isIpv6(ip)).map((ip) => ({ ip, ipMode, ports }));
  });
  // Never publish an API server's address and port. Every node would route it to this Service, and lose its connection
  // to the control plane.
  const usesApiPort = servicePorts.some(
    ({ port, protocol }) => protocol !== "UDP" && apiServerSlice?.ports?.some((entry) => entry.port === port),
  );
  const apiServerAddresses = usesApiPort ? (apiServerSlice?.endpoints ?? []).flatMap(({ addresses }) => addresses) : [];
  const published = sortByAddress(candidates.filter(({ ip }) => !apiServerAddresses.includes(ip)));
  if (service.spec.externalTrafficPolicy !== "Local") return published;
  // With the policy "Local", a node without a ready pod of the Service drops the traffic. If no node has such a pod, keep all
  // addresses, because tools such as `helm install --wait` wait for the Service to get an address.
  const podHostAddresses = addressesWithPods(nodes, slices);
  return published.some(({ ip }) => podHostAddresses.has(ip)) ? published.filter(({ ip }) => podHostAddresses.has(ip)) : published;
}
function addressesWithPods(nodes: readonly Node[], slices: readonly EndpointSlice[]): ReadonlySet<string> {
  const ready = slices.flatMap(({ endpoints }) => endpoints ?? []).filter(({ conditions }) => conditions?.ready !== false);
  const names = new Set(ready.map(({ nodeName }) => nodeName));
  return new Set(nodes.filter(({ metadata }) => names.has(metadata.name)).flatMap(nodeAddresses));
}

const HTTP_PORT = 80;
type IngressAddress = NonNullable<NonNullable<NonNullable<Ingress["status"]>["loadBalancer"]>["ingress"]>[number];
/**
 * Returns the addresses of the ready nodes that serve Ingresses. Nodes before version 0.4.0 write their addresses to the
 * status themselves, and those are kept while the node is ready.
 */
export function ingressAddresses(ingress: Ingress, nodes: readonly Node[]): readonly IngressAddress[] {
  const reported = nodes.flatMap((node): readonly IngressAddress[] => {
    const { addresses: [ip] = [], ingress: openPorts = [] } = readPortReport(node, "ingress") ?? {};
    if (ip === undefined || openPorts.length === 0) return [];
    return [openPorts[0] === HTTP_PORT ? { ip } : { ip, ports: openPorts.map((port) => ({ port, protocol: "TCP" })) }];
  });
  // Only nodes from version 0.4.0 on report their add-ons (the built-in load balancer and ingress proxy).
  const legacyAddresses = new Set(nodes.filter((node) => !reportsAddons(node) && isNodeReady(node)).flatMap(nodeAddresses));
  return sortByAddress([...(ingress.status?.loadBalancer?.ingress ?? []).filter(({ ip = "" }) => legacyAddresses.has(ip)), ...reported]);
}

const isIpv6 = (ip: string): boolean => ip.includes(":");
const nodeAddresses = ({ status }: Node): readonly string[] => (status?.addresses ?? []).map(({ address }) => address);
/** Also removes duplicates, because several nodes may run on one host. */
function sortByAddress<T extends { readonly ip?: string }>(entries: readonly T[]): readonly T[] {
  const unique = new Map(entries.map((entry) => [`${isIpv6(entry.ip ?? "") ? 6 : 4} ${entry.ip}`, entry]));
  return [...unique].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, entry]) => entry);
}
