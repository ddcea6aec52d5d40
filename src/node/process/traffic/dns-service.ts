import type { Node, Service } from "../../../kube/api/index.ts";
import { isAlreadyExists, isForbidden, isNotFound, type RestClient } from "../../../kube/client/index.ts";
import type { DnsPlaces } from "../../../networking/dns/index.ts";

const NAMESPACE = "kube-system";
const NAME = "kube-dns";
export const DNS_SERVICE = `${NAMESPACE}/${NAME}`;
/** The cluster's first service address is that of `kubernetes`, the tenth that of its names. */
const DNS_NUMBER = 10;
/** Where monitoring expects a cluster's DNS. */
const METRICS_PORT = 9_153;
const SCRAPED = { "prometheus.io/port": String(METRICS_PORT), "prometheus.io/scrape": "true" };
const MANAGER = "trimast-node";

/** Makes the service at which pods ask for names, if there is none: programs look for it. False: its answers come from pods, such as CoreDNS'. */
async function ensureDnsService(client: RestClient): Promise<boolean> {
  const get = (namespace: string, name: string): Promise<Service | undefined> =>
    client.json<Service>({ method: "GET", path: `/api/v1/namespaces/${namespace}/services/${name}` }).catch((error: unknown) => {
      if (isNotFound(error)) return undefined;
      throw error;
    });
  const existing = await get(NAMESPACE, NAME);
  if (existing !== undefined) return Object.keys(existing.spec.selector ?? {}).length === 0;
  const body = dnsServiceBeside(await get("default", "kubernetes"));
  if (body === undefined) return false;
  await client.json({ method: "POST", path: `/api/v1/namespaces/${NAMESPACE}/services`, body }).catch(async (error: unknown) => {
    // Another node was faster, and may have no more than the address yet.
    if (!isAlreadyExists(error) && (await get(NAMESPACE, NAME)) === undefined) throw error;
  });
  return true;
}

/** Names this node among those that answer the cluster's names. A node may not do so in its own name; its pods ask it all the same. */
export async function publishDns(client: RestClient, node: Node, places: DnsPlaces): Promise<void> {
  try {
    if (!(await ensureDnsService(client))) return;
    await client.json({
      method: "PATCH",
      path: `/apis/discovery.k8s.io/v1/namespaces/${NAMESPACE}/endpointslices/${NAME}-${node.metadata.name}`,
      query: { fieldManager: MANAGER, force: true },
      contentType: "application/apply-patch+yaml",
      body: sliceOf(node, places),
    });
  } catch (error) {
    if (!isForbidden(error)) throw error;
  }
}

/** The cluster's default; undefined without addresses of IPv4. */
export function dnsServiceBeside(kubernetes: Service | undefined): Service | undefined {
  const first = /^(\d+\.\d+\.\d+\.)\d+$/.exec(kubernetes?.spec.clusterIP ?? "")?.[1];
  return first === undefined ? undefined : (serviceAt(`${first}${DNS_NUMBER}`) as Service);
}

const labels = { "k8s-app": NAME, "kubernetes.io/name": "KubeDNS" };
const serviceAt = (clusterIP: string): object => ({
  apiVersion: "v1",
  kind: "Service",
  metadata: { name: NAME, namespace: NAMESPACE, labels, annotations: SCRAPED },
  spec: {
    clusterIP,
    ports: [
      { name: "dns", port: 53, protocol: "UDP" },
      { name: "dns-tcp", port: 53, protocol: "TCP" },
      { name: "metrics", port: METRICS_PORT, protocol: "TCP" },
    ],
  },
});
/** It goes with the node. */
const sliceOf = ({ metadata }: Node, { udp, tcp, metrics }: DnsPlaces): object => ({
  apiVersion: "discovery.k8s.io/v1",
  kind: "EndpointSlice",
  metadata: {
    name: `${NAME}-${metadata.name}`,
    namespace: NAMESPACE,
    labels: { ...labels, "kubernetes.io/service-name": NAME, "endpointslice.kubernetes.io/managed-by": MANAGER },
    ownerReferences: [{ apiVersion: "v1", kind: "Node", name: metadata.name, uid: metadata.uid }],
  },
  addressType: "IPv4",
  ports: [
    { name: "dns", port: udp.port, protocol: "UDP" },
    { name: "dns-tcp", port: tcp.port, protocol: "TCP" },
    { name: "metrics", port: metrics.port, protocol: "TCP" },
  ],
  endpoints: [{ addresses: [udp.address], conditions: { ready: true }, nodeName: metadata.name }],
});
