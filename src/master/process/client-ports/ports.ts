import type { MasterSpec, ServingSettings } from "../../../cluster/settings/index.ts";
import { addressOf, endpointOf, isSecure, openAllOrNone } from "../../../lib/host/index.ts";
import { type AdmitSocket, openAtEachAddress } from "../../../lib/host/node/index.ts";
import type { PagePolicy } from "../../../lib/wire/http/index.ts";
import {
  type ClientPort,
  type ClientPortOptions,
  createGateway,
  DEFAULT_KEEP_ALIVE,
  type GrpcServer,
  gatewayExchange,
  gatewayListener,
  gatewayUpgrades,
  grpcJsServer,
  guardExchange,
  guardListener,
  type KeepAlive,
  openClientPort,
  type WireServerOptions,
  wireServer,
} from "../../../store/etcd/rpc/index.ts";
import { headerTrace } from "../api/header-trace.ts";
import { type HandleHttp, httpListener, notFound, pagesOnly } from "../http.ts";
import type { Security } from "../security.ts";

export interface ServeClients {
  readonly admit: AdmitSocket | undefined;
  readonly serving: Omit<WireServerOptions, "http">;
  readonly handle: HandleHttp;
}
type Addresses = Pick<MasterSpec, "clientUrls" | "advertiseClientUrls" | "httpUrls" | "metricsUrls" | "serving">;
type Services = Pick<ClientPortOptions, "grpc" | "http" | "upgrade">;

/** gRPC, its JSON gateway and the pages beside them, on each address; or apart, where the master has addresses for HTTP alone. */
export async function openClientPorts(spec: Addresses, security: Pick<Security, "client">, serve: ServeClients): Promise<ClientPort[]> {
  const { clientUrls, httpUrls = [], metricsUrls = [] } = spec;
  if (clientUrls.length + httpUrls.length + metricsUrls.length === 0) return [];
  const pages = pagePolicy(spec);
  const http = httpOf(pages, serve, spec.serving?.jsonGateway !== false);
  const besideGrpc = httpUrls.length > 0 ? httpOf(pages, { ...serve, handle: notFound }, false) : http;
  const httpOnly = (of: Http): Services => ({
    grpc: wireServer({ ...serve.serving, methods: [], http: of.exchange }),
    http: of.listener,
    upgrade: of.upgrade,
  });
  const groups = [
    { urls: clientUrls, services: { grpc: await grpcOf(spec, serve, besideGrpc), http: besideGrpc.listener, upgrade: besideGrpc.upgrade } },
    // Create a server only if it has ports: it holds a timer, and is only closed through its ports.
    ...(httpUrls.length === 0 ? [] : [{ urls: httpUrls, services: httpOnly(http) }]),
    ...(metricsUrls.length === 0
      ? []
      : [{ urls: metricsUrls, services: httpOnly(httpOf(pages, { ...serve, handle: pagesOnly(serve.handle) }, false)) }]),
  ];
  const ports = groups.flatMap(({ urls, services }) => places(urls).map((place) => ({ place, services })));
  const opened = ports.map(({ place, services }) => {
    const options = portOptions(place, security, { ...services, admit: serve.admit });
    return openAtEachAddress(options.endpoint, (endpoint) => openClientPort({ ...options, endpoint }));
  });
  return openAllOrNone(opened).catch((error: unknown) => {
    for (const { services } of groups) services.grpc.close();
    throw error;
  });
}

interface Http {
  readonly listener: ClientPortOptions["http"];
  readonly exchange: NonNullable<WireServerOptions["http"]>;
  readonly upgrade: ClientPortOptions["upgrade"];
}
function httpOf(pages: PagePolicy, { serving, handle }: ServeClients, hasGateway: boolean): Http {
  // JSON says in base64 what gRPC says in bytes.
  const bodyBytesMax = serving.receiveBytesMax * 2;
  const gateway = hasGateway ? createGateway(serving) : async () => undefined;
  return {
    listener: guardListener(pages, gatewayListener(gateway, httpListener(handle), bodyBytesMax)),
    exchange: guardExchange(pages, gatewayExchange(gateway, handle, bodyBytesMax)),
    upgrade: hasGateway ? gatewayUpgrades(gateway, pages, bodyBytesMax) : undefined,
  };
}

const grpcOf = async (spec: Addresses, { serving }: ServeClients, http: Http): Promise<GrpcServer> =>
  spec.serving?.grpcServer === "grpc-js" ? grpcJsServer(serving) : wireServer({ ...serving, http: http.exchange, heard: headerTrace() });

/** An address to listen on. etcd takes one that is named with http and https for both. */
interface Place {
  readonly url: string;
  readonly isMixed: boolean;
}
function places(urls: readonly string[]): readonly Place[] {
  const byAddress = new Map<string, readonly string[]>();
  for (const url of urls) {
    const address = JSON.stringify(addressOf(endpointOf(url)));
    byAddress.set(address, [...(byAddress.get(address) ?? []), url]);
  }
  return [...byAddress.values()].map((same) => ({
    url: same.find(isSecure) ?? (same[0] as string),
    isMixed: same.some(isSecure) && !same.every(isSecure),
  }));
}

function portOptions(
  { url, isMixed }: Place,
  security: Pick<Security, "client">,
  serve: Services & Pick<ClientPortOptions, "admit">,
): ClientPortOptions {
  const secure = isSecure(url) ? security.client : undefined;
  return { ...serve, endpoint: endpointOf(url), ...(secure === undefined ? {} : { secure, plainToo: isMixed }) };
}

/** Refuses web pages of other origins, and requests for host names that are not this master's. */
const pagePolicy = (spec: Addresses): PagePolicy => ({
  hosts: [
    ...(spec.serving?.allowedHosts ?? []),
    ...hostsOf([...spec.clientUrls, ...spec.advertiseClientUrls, ...(spec.httpUrls ?? []), ...(spec.metricsUrls ?? [])]),
  ],
  origins: spec.serving?.allowedOrigins ?? [],
  loopbackPages: false,
});
const hostsOf = (urls: readonly string[]): readonly string[] =>
  urls.map(endpointOf).flatMap((endpoint) => (endpoint.kind === "tcp" ? [endpoint.host.toLowerCase()] : []));

export function toServerOptions(set: ServingSettings = {}): { readonly streamsMax?: number; readonly keepAlive: KeepAlive } {
  return {
    ...(set.streamsMax === undefined ? {} : { streamsMax: set.streamsMax }),
    keepAlive: {
      minTimeMs: set.keepAliveMinTimeMs ?? DEFAULT_KEEP_ALIVE.minTimeMs,
      intervalMs: set.keepAliveIntervalMs ?? DEFAULT_KEEP_ALIVE.intervalMs,
      timeoutMs: set.keepAliveTimeoutMs ?? DEFAULT_KEEP_ALIVE.timeoutMs,
    },
  };
}
