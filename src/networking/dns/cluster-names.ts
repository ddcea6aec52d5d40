import { type ConfigMap, type EndpointSlice, type Namespace, type Node, RESOURCES, type Service } from "../../kube/api/index.ts";
import type { InformerFactory } from "../../kube/client/index.ts";
import { parseJson } from "../../lib/base/index.ts";

import type { ServerAddress } from "./forwarder.ts";
import type { OtherServers } from "./resolver.ts";
import type { ZoneData } from "./zone/index.ts";

const [BY_SERVICE, BY_ADDRESS] = ["dns-service", "dns-address"];

/** The cluster's names as informers have them. They are complete when those are synced. */
export function clusterNames(informers: InformerFactory, facts: Pick<ZoneData, "domain" | "isOwn" | "isHollow">): ZoneData {
  const services = informers.of<Service>(RESOURCES.services);
  const slices = informers.of<EndpointSlice>(RESOURCES.endpointSlices);
  const namespaces = informers.of<Namespace>(RESOURCES.namespaces);
  services.addIndex(BY_ADDRESS, ({ spec }) => spec.clusterIPs ?? []);
  slices.addIndex(BY_ADDRESS, ({ endpoints }) => (endpoints ?? []).flatMap(({ addresses }) => addresses));
  slices.addIndex(BY_SERVICE, ({ metadata }) => [`${metadata.namespace}/${metadata.labels?.["kubernetes.io/service-name"]}`]);
  let revision = 0;
  const changed = (): void => void revision++;
  for (const informer of [services, slices, namespaces, informers.of<Node>(RESOURCES.nodes)])
    informer.addHandlers({ add: changed, update: changed, delete: changed });
  return {
    ...facts,
    revision: () => revision,
    hasNamespace: (name) => namespaces.lister.get(name) !== undefined,
    service: (namespace, name) => services.lister.named(namespace, name),
    slices: (namespace, name) => slices.lister.by(BY_SERVICE, `${namespace}/${name}`),
    at: (address) => ({ services: services.lister.by(BY_ADDRESS, address), slices: slices.lister.by(BY_ADDRESS, address) }),
  };
}

/**
 * Other servers, as the config map `kube-dns` in `kube-system` names them: the keys `upstreamNameservers` and `stubDomains`, which Kubernetes' first
 * DNS server had. Without them they are the machine's.
 */
export function otherServers(informers: InformerFactory, ofMachine: () => readonly ServerAddress[]): () => OtherServers {
  const settings = informers.of<ConfigMap>(RESOURCES.configMaps, { namespace: "kube-system", fieldSelector: "metadata.name=kube-dns" });
  return () => {
    const { upstreamNameservers, stubDomains } = settings.lister.named("kube-system", "kube-dns")?.data ?? {};
    const upstream = parse(upstreamNameservers);
    const domains = Object.entries(parse(stubDomains) ?? {}).map(([name, servers]) => [name.toLowerCase(), listOf(servers)] as const);
    return { servers: Array.isArray(upstream) ? listOf(upstream) : ofMachine(), domains: new Map(domains) };
  };
}
function parse(text: string | undefined): unknown {
  try {
    return text === undefined ? undefined : parseJson(text);
  } catch {
    return undefined;
  }
}
const listOf = (value: unknown): readonly ServerAddress[] => (Array.isArray(value) ? value.filter((one) => typeof one === "string") : []);
