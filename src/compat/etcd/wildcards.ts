import { isIPv6 } from "node:net";
import type { MasterSpec } from "../../cluster/settings/index.ts";
import { endpointOf, type Log, type TlsSide } from "../../lib/host/index.ts";
import { canAddIpv6, IPV4_WILDCARD } from "../../lib/host/node/index.ts";

// etcd serves IPv6 on 0.0.0.0 too. Releases up to 0.7.0 did not, so a store may be behind a firewall that filters only IPv4. A port
// therefore gets IPv6 only if it is advertised there, or if its clients need a certificate. Passwords do not count, because they can be
// switched off while the member runs.

interface Exposure {
  readonly advertised: readonly string[];
  readonly tls: TlsSide | undefined;
}

const tcpEndpoints = (urls: readonly string[]) => urls.map(endpointOf).filter((endpoint) => endpoint.kind === "tcp");

function mayServeIpv6(port: number, urls: readonly string[], { advertised, tls }: Exposure): boolean {
  const listeners = tcpEndpoints(urls);
  const onPort = listeners.filter((listener) => listener.port === port);
  // A socket on `::` would collide with a listed IPv6 address.
  if (onPort.some(({ host }) => host !== IPV4_WILDCARD)) return false;
  const requiresCertificate = tls?.kind === "files" && tls.trustedCaFile !== undefined && onPort.every(({ secure }) => secure);
  // A container's port may be advertised under another number.
  const isOnlyPort = onPort.length === listeners.length;
  return requiresCertificate || tcpEndpoints(advertised).some((address) => isIPv6(address.host) && (isOnlyPort || address.port === port));
}

/** Returns the listen URLs, with `[::]` for each 0.0.0.0 that is to include IPv6. */
export async function widenWildcards(urls: readonly string[], exposure: Exposure, log: Log): Promise<readonly string[]> {
  const ports = new Set(tcpEndpoints(urls).flatMap(({ host, port }) => (host === IPV4_WILDCARD ? [port] : [])));
  const widened = new Set<number>();
  for (const port of ports) {
    if (!mayServeIpv6(port, urls, exposure)) logIpv4Only(port, log);
    else if (await canAddIpv6(port, log)) widened.add(port);
  }
  return urls.map((url) => (tcpEndpoints([url]).some(({ port }) => widened.has(port)) ? url.replace(IPV4_WILDCARD, "[::]") : url));
}

export const logIpv4Only = (port: number, log: Log): void =>
  log.info("unlike in etcd, 0.0.0.0 serves only IPv4 on this port; [::] serves both IPv4 and IPv6", { port });

export async function widenMemberWildcards(member: MasterSpec, log: Log): Promise<MasterSpec> {
  const { clientUrls, httpUrls, metricsUrls, peerUrls, tls } = member;
  // Both kinds of client port share the advertised URLs.
  const clients = await widenWildcards(
    [...clientUrls, ...(httpUrls ?? [])],
    { advertised: member.advertiseClientUrls, tls: tls?.client },
    log,
  );
  return {
    ...member,
    clientUrls: clients.slice(0, clientUrls.length),
    ...(httpUrls && { httpUrls: clients.slice(clientUrls.length) }),
    ...(metricsUrls && { metricsUrls: await widenWildcards(metricsUrls, { advertised: [], tls: tls?.client }, log) }),
    peerUrls: await widenWildcards(peerUrls, { advertised: member.advertisePeerUrls, tls: tls?.peer }, log),
  };
}
