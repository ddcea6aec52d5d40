import { BlockList, isIP, isIPv6 } from "node:net";
import { badRequest, failure, isHollowNode, notFound } from "../../../kube/meta/index.ts";
import { lookupAll } from "../../../lib/host/lookup/index.ts";
import { hollowText, isHollowPod, type ObjectReader } from "../resources/index.ts";
import { unnamed } from "./errors.ts";
import { KUBELET_PORT } from "./limits.ts";
import type { StreamParts } from "./parts.ts";

/** What is read of pods, nodes, services and endpoints. Objects in the store are checked: what must be there is. */
interface Container {
  readonly name: string;
  readonly ports?: readonly { readonly containerPort: number }[];
}
export interface PodView {
  readonly metadata: { readonly name?: string };
  readonly spec: {
    readonly nodeName?: string;
    readonly containers: readonly Container[];
    readonly initContainers?: readonly Container[];
    readonly ephemeralContainers?: readonly Container[];
  };
  readonly status?: { readonly podIPs?: readonly { readonly ip: string }[] };
}
interface NodeView {
  readonly metadata?: { readonly annotations?: Readonly<Record<string, string>> };
  readonly status?: {
    readonly addresses?: readonly { readonly type: string; readonly address: string }[];
    readonly daemonEndpoints?: { readonly kubeletEndpoint?: { readonly Port?: number } };
  };
}
interface ServiceView {
  readonly spec: { readonly ports?: readonly { readonly name?: string; readonly port: number }[] };
}
interface EndpointSliceView {
  readonly addressType: string;
  readonly endpoints?: readonly Endpoint[] | null;
  readonly ports?: readonly { readonly name?: string; readonly port?: number }[] | null;
}
interface Endpoint {
  readonly addresses: readonly string[];
  readonly conditions?: { readonly ready?: boolean };
  readonly targetRef?: { readonly namespace?: string; readonly name?: string };
}

/** The target of a forwarded request. */
export interface Place {
  readonly scheme: "http" | "https";
  readonly host: string;
  readonly port: number;
  /** Set for a node's own endpoint: the apiserver shows its certificate there. */
  readonly node?: NodeIdentity;
}
export interface NodeIdentity {
  readonly name: string;
  /** The node says that it serves with a certificate of the cluster's authority: another one is not the node's. */
  readonly isVouchedFor: boolean;
}
/** Written by our nodes while they serve with a certificate of the cluster's authority. */
const VOUCHED_FOR = "trimast.dev/serving-certificate";

/**
 * The node's first address of these types is used, as --kubelet-preferred-address-types is set by kubeadm, since the names of nodes are
 * seldom in a DNS. A hollow node's IP is made up.
 */
const PREFERRED = ["InternalIP", "ExternalIP", "Hostname", "InternalDNS", "ExternalDNS"];
const PREFERRED_HOLLOW = ["Hostname", ...PREFERRED];

const read = async <T>(reader: ObjectReader, resource: string, namespace: string, name: string): Promise<T | undefined> =>
  (await reader.get("", resource, namespace, name)) as T | undefined;

export async function podOf(reader: ObjectReader, namespace: string, name: string): Promise<PodView> {
  const pod = await read<PodView>(reader, "pods", namespace, name);
  if (pod === undefined) throw notFound({ group: "", resource: "pods" }, name);
  return pod;
}

export async function nodePlace(reader: ObjectReader, name: string): Promise<Place> {
  const node = await read<NodeView>(reader, "nodes", "", name);
  if (node === undefined) throw notFound({ group: "", resource: "nodes" }, name);
  const addresses = node.status?.addresses ?? [];
  const preferred = (isHollowNode(node) ? PREFERRED_HOLLOW : PREFERRED).flatMap((type) => addresses.filter((a) => a.type === type))[0];
  if (preferred === undefined) {
    const known = addresses.map((a) => `{${a.type} ${a.address}}`).join(" ");
    throw unnamed(`no preferred addresses found; known addresses: [${known}]`);
  }
  // A hollow node's only real address is that of the process that simulates it.
  if (isHollowNode(node) && preferred.address === name) throw unnamed(`node ${JSON.stringify(name)} is hollow and has no endpoint`);
  const isVouchedFor = node.metadata?.annotations?.[VOUCHED_FOR] === "cluster";
  const port = node.status?.daemonEndpoints?.kubeletEndpoint?.Port ?? 0;
  return { scheme: "https", host: preferred.address, port: port > 0 ? port : KUBELET_PORT, node: { name, isVouchedFor } };
}

/** The named container, or the only one. */
export function containerOf(pod: PodView, wanted: string): string {
  const name = pod.metadata.name ?? "";
  const { containers, initContainers = [], ephemeralContainers = [] } = pod.spec;
  const all = [...initContainers, ...containers, ...ephemeralContainers].map((c) => c.name);
  if (wanted !== "") {
    if (!all.includes(wanted)) throw badRequest(`container ${wanted} is not valid for pod ${name}`);
    return wanted;
  }
  const [only] = containers;
  if (containers.length === 1 && only !== undefined) return only.name;
  if (containers.length === 0) throw badRequest(`a container name must be specified for pod ${name}`);
  throw badRequest(`a container name must be specified for pod ${name}, choose one of: [${all.join(" ")}]`);
}

// ---------------------------------------------------------------- proxies

interface Named {
  readonly scheme: string;
  readonly name: string;
  readonly port: string;
}
/** "name", "name:port" or "scheme:name:port". */
function named(id: string, kind: string): Named {
  const parts = id.split(":");
  const [a = "", b = "", c = ""] = parts;
  const found = parts.length === 3 ? { scheme: a, name: b, port: c } : { scheme: "", name: a, port: b };
  if (parts.length > 3 || found.name === "" || !["", "http", "https"].includes(found.scheme))
    throw badRequest(`invalid ${kind} request ${JSON.stringify(id)}`);
  return found;
}
const schemeOf = (text: string): "http" | "https" => (text === "https" ? "https" : "http");
function portOf(text: string, scheme: string): number {
  if (text === "") return scheme === "https" ? 443 : 80;
  if (!/^\d{1,5}$/.test(text))
    throw failure("ServiceUnavailable", `error trying to reach service: dial tcp: lookup tcp/${text}: unknown port`);
  return Number(text);
}

const NOT_UNICAST = new BlockList();
for (const [net, bits] of [
  ["0.0.0.0", 32],
  ["127.0.0.0", 8],
  ["169.254.0.0", 16],
  ["224.0.0.0", 4],
  ["255.255.255.255", 32],
] as const)
  NOT_UNICAST.addSubnet(net, bits, "ipv4");
for (const [net, bits] of [
  ["::", 128],
  ["::1", 128],
  ["fe80::", 10],
  ["ff00::", 8],
] as const)
  NOT_UNICAST.addSubnet(net, bits, "ipv6");
const isLoopback = (ip: string): boolean => ip === "::1" || (isIP(ip) === 4 && ip.startsWith("127."));
/** Proxies must not reach the private services of the apiserver's own machine. */
export const isGlobalUnicast = (ip: string): boolean => isIP(ip) !== 0 && !NOT_UNICAST.check(ip, isIPv6(ip) ? "ipv6" : "ipv4");

export async function podProxyPlace(reader: ObjectReader, namespace: string, id: string): Promise<Place> {
  const { scheme, name, port } = named(id, "pod");
  const pod = await podOf(reader, namespace, name);
  const declared = pod.spec.containers.find((c) => (c.ports ?? []).length > 0)?.ports?.[0]?.containerPort;
  const ip = pod.status?.podIPs?.[0]?.ip ?? "";
  if (!isGlobalUnicast(ip)) throw badRequest("address not allowed");
  if (await isHollowPod(reader, pod)) throw failure("ServiceUnavailable", hollowText(`pod ${JSON.stringify(name)}`));
  const wanted = port === "" && declared !== undefined ? String(declared) : port;
  return { scheme: schemeOf(scheme), host: ip, port: portOf(wanted, scheme) };
}

export async function nodeProxyPlace(reader: ObjectReader, id: string): Promise<Place> {
  const { scheme, name, port } = named(id, "node");
  const node = await nodePlace(reader, name);
  const isOwnEndpoint = port === "" || port === String(node.port);
  // A machine without a network has loopback alone. What answers there has to show the node's certificate, so no other service is reached.
  if (!isOwnEndpoint || node.node?.isVouchedFor !== true || !isLoopback(node.host)) await checkHost(node.host);
  if (isOwnEndpoint) return node;
  return { scheme: schemeOf(scheme), host: node.host, port: portOf(port, scheme) };
}
async function checkHost(host: string): Promise<void> {
  const found = await lookupAll(host).catch(() => {
    throw badRequest(`lookup ${host}: no such host`);
  });
  if (found.length === 0) throw badRequest("no addresses for hostname");
  if (!found.every((a) => isGlobalUnicast(a.address))) throw badRequest("address not allowed");
}

type ServiceProxyParts = Pick<StreamParts, "reader" | "pick" | "serviceCidrs">;
/** Picks a ready endpoint of the Service's EndpointSlices that is a pod of this namespace. */
export async function serviceProxyPlace(parts: ServiceProxyParts, namespace: string, id: string): Promise<Place> {
  const { reader, pick } = parts;
  const { scheme, name, port } = named(id, "service");
  const portName = /^[+-]?\d+$/.test(port) ? await portNameOf(reader, namespace, name, Number(port)) : port;
  let hasHollowPods = false;
  for (const slice of await listSlices(parts, namespace, name)) {
    const targetPort = slice.ports?.find((p) => p.name === portName)?.port;
    if (targetPort === undefined) continue;
    for (const endpoint of rotate(slice.endpoints ?? [], pick)) {
      const pod = endpoint.conditions?.ready === false ? undefined : await podAt(reader, namespace, endpoint);
      if (pod === undefined) continue;
      if (!(await isHollowPod(reader, pod))) return { scheme: schemeOf(scheme), host: endpoint.addresses[0] ?? "", port: targetPort };
      hasHollowPods = true;
    }
  }
  if (hasHollowPods) throw failure("ServiceUnavailable", hollowText(`what is behind service ${JSON.stringify(name)}`));
  throw failure("ServiceUnavailable", `no endpoints available for service ${JSON.stringify(name)}`);
}
/** Lists the Service's slices from a random start, with those of the primary IP family first. */
async function listSlices(
  { reader, pick, serviceCidrs }: ServiceProxyParts,
  namespace: string,
  name: string,
): Promise<readonly EndpointSliceView[]> {
  const all = await reader.list("discovery.k8s.io", "endpointslices", namespace);
  const own = all.filter(({ metadata }) => metadata.labels?.["kubernetes.io/service-name"] === name) as unknown as EndpointSliceView[];
  const primary = serviceCidrs?.[0]?.includes(":") ? "IPv6" : "IPv4";
  const [preferred, others] = [true, false].map((isPrimary) => own.filter(({ addressType }) => (addressType === primary) === isPrimary));
  return [...rotate(preferred ?? [], pick), ...rotate(others ?? [], pick)];
}
async function portNameOf(reader: ObjectReader, namespace: string, name: string, port: number): Promise<string> {
  const service = await read<ServiceView>(reader, "services", namespace, name);
  if (service === undefined) throw notFound({ group: "", resource: "services" }, name);
  const found = service.spec.ports?.find((p) => p.port === port);
  if (found === undefined) throw failure("ServiceUnavailable", `no service port ${port} found for service ${JSON.stringify(name)}`);
  return found.name ?? "";
}
/** The pod of this namespace that an endpoint names, if it has that address. */
async function podAt(reader: ObjectReader, namespace: string, { addresses: [ip], targetRef }: Endpoint): Promise<PodView | undefined> {
  if (targetRef === undefined || targetRef.namespace !== namespace) return undefined;
  const pod = await read<PodView>(reader, "pods", namespace, targetRef.name ?? "");
  return (pod?.status?.podIPs ?? []).some((p) => p.ip === ip) ? pod : undefined;
}
/** Returns the same items from a random start. */
function rotate<T>(all: readonly T[], pick: (n: number) => number): readonly T[] {
  const from = all.length === 0 ? 0 : pick(all.length);
  return [...all.slice(from), ...all.slice(0, from)];
}
