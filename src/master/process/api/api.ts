import { isIP } from "node:net";
import { hostname, networkInterfaces } from "node:os";
import { join } from "node:path";
import { isMachineDirectory, readClusterFile } from "../../../cluster/directory/index.js";
import * as CLUSTER_LIMITS from "../../../cluster/limits/index.js";
import { readPki, signerOf } from "../../../cluster/pki/index.js";
import type { Links } from "../../../cluster/processes/index.js";
import { isLoopback, VERSION } from "../../../cluster/settings/index.js";
import type { Advertised, ApiServerIdentity, RunningApiServer } from "../../../control-plane/apiserver/index.js";
import type { Injector } from "../../../faults/injector/index.js";
import { omitUndefined } from "../../../lib/base/index.js";
import { type Disposers, endpointOf } from "../../../lib/host/index.js";
import { hostPort } from "../../../lib/http/index.js";
import { detachedSignature } from "../../../lib/pki/index.js";
import type { EtcdApi } from "../../../store/etcd/api/index.js";
import type { MemberHealth } from "../../../store/etcd/member/index.js";
import { serveDashboard } from "../../dashboard/index.js";
import { type RunningLoops, releaseLeases, startLoops } from "../../loops/index.js";
import { type ApiConfig, assembleApi } from "../api-assembly/index.js";
import { ActiveKeys, reloadCertificatesPeriodically } from "./active-keys.js";
import type { ApiAddresses, ApiArguments } from "./api-messages.js";
import { type ApiHost, type ApiSettings, buildApiConfig } from "./api-settings.js";
import { serveJoin } from "./join-endpoint.js";
import { listReservedMasterNames } from "./master-names.js";
import { OtherMasters } from "./other-masters.js";
import { createPodDialer } from "./pods-door.js";
import { SharedAddressListener } from "./shared-address-listener.js";
import { StepAside } from "./step-aside.js";

// This module assembles the Kubernetes API server of one master, with its dashboard and its control loops (controllers
// and scheduler). `front` is the load-balanced API address that all masters share. While a master's store member is
// unhealthy, the master "steps aside": it stops accepting at that address, and hands its control loops to another
// master.

export interface ServeApiOptions extends ApiArguments {
  readonly etcd: EtcdApi;
  readonly health: MemberHealth;
  readonly injector: Injector;
  readonly links: Links;
  readonly host: ApiHost;
  /** Called when this master binds the front's socket itself, and when it closes it. */
  readonly onFrontSocketChanged: (fd: number | undefined) => void;
}

/** A cluster that replays a recording must not contact the webhooks, nodes and servers of the recorded cluster. */
const rejectDial = (): Promise<never> => Promise.reject(new Error("this cluster replays a recording and calls no other servers"));

export interface ServedApi extends RunningApiServer {
  /** Reloads the keys and certificates from the data directory. */
  reloadKeys(): void;
}

interface ClusterApiOptions {
  readonly settings: ApiSettings;
  readonly spec: ApiAddresses;
  readonly host: ApiHost;
  readonly clusterDir?: string;
  readonly auditLog?: string;
}

/** Builds an API server's configuration from a cluster's settings and keys. The store may be in this process or remote. */
export function configureClusterApi({ settings, spec, host, clusterDir, auditLog }: ClusterApiOptions, activeKeys: ActiveKeys) {
  const advertise = { ...chooseAdvertisedAddress(addressOf(spec.url), spec.front), own: getOwnEndpoint(spec) };
  const { allowedHosts = [], allowedOrigins = [] } = settings.serving ?? {};
  const isReplay = clusterDir !== undefined && readClusterFile(clusterDir)?.recording !== undefined;
  return {
    ...buildApiConfig(settings, host, auditLog),
    ...(clusterDir !== undefined && { dial: createPodDialer(clusterDir) }),
    // A replayed recording has the RBAC bindings of another cluster, so only administrators are authorized.
    ...(isReplay && { dial: rejectDial, authorization: [] }),
    clock: host.clock,
    log: host.log,
    tokenKey: activeKeys.serviceAccountKey,
    kubeletClient: activeKeys.nodeClient,
    frontProxy: activeKeys.frontProxy,
    caPem: activeKeys.ca,
    tls: activeKeys.tls,
    advertise,
    identity: apiServerIdentity(advertise, spec.url),
    // These are the allowed Origin and Host headers for requests from browsers.
    pages: {
      origins: allowedOrigins,
      hosts: [...allowedHosts, ...(settings.tlsSan ?? []), ...[spec.url, spec.front ?? spec.url].map(urlHost)],
    },
  } satisfies Partial<ApiConfig>;
}

/** Starts a master's apiserver at its own address, and at the front address that all masters share. */
export async function serveApi(options: ServeApiOptions, disposers: Disposers): Promise<ServedApi> {
  const { name, settings, etcd, health, injector, links, host, spec, clusterDir, frontFd, joinsFront = false, apiFd, dashboard } = options;
  const activeKeys = new ActiveKeys(readPki(clusterDir));
  const config = configureClusterApi(options, activeKeys);
  const ownAddress = apiFd === undefined ? addressOf(spec.url) : { fd: apiFd };
  // With `joinsFront`, other masters already accept on the inherited front socket, so this one joins them only once it is ready.
  const listen = [ownAddress, ...(frontFd === undefined || joinsFront ? [] : [{ fd: frontFd }])];
  const storeHealth = { isSick: () => health.sickness !== undefined, isSlow: () => health.isSlow === true };
  const api = await assembleApi({ ...config, electionMs: settings.store?.electionMs, etcd, listen, injector, ...storeHealth }, disposers);
  disposers.use(reloadCertificatesPeriodically({ readPki: () => readPki(clusterDir), keys: activeKeys, api, host }));
  serveJoin(api, { etcd, links, dataDir: clusterDir, host });
  const key = (): string => activeKeys.serviceAccountKey;
  disposers.use(dashboard && serveDashboard({ ...dashboard, name, api, etcd, host, version: VERSION, dataDir: clusterDir, key }));
  const loops = disposers.use(startControlLoops(options, api, activeKeys));
  const frontAddress = spec.front === undefined ? undefined : addressOf(spec.front);
  const front = disposers.use(
    new SharedAddressListener({
      api,
      host,
      address: frontAddress,
      fd: frontFd,
      listensWhenReady: joinsFront,
      onSocketChanged: options.onFrontSocketChanged,
    }),
  );
  const retryMs = CLUSTER_LIMITS.FRONT_NAME_RETRY_MS;
  const extraListeners = extraListenAddresses(options).map((address) =>
    disposers.use(new SharedAddressListener({ api, host, address, retryMs })),
  );
  const ownEndpointUrl = ownEndpointUrlOf(config.advertise);
  const others = new OtherMasters({
    api,
    clock: host.clock,
    configuredUrls: spec.others ?? [],
    ownEndpointUrl,
    tls: activeKeys.nodeClient,
  });
  disposers.use(stepAsideWhenUnhealthy(options, { api, fronts: [front, ...extraListeners], others, loops }));
  return { ...api, reloadKeys: () => activeKeys.apply(readPki(clusterDir), api) };
}

/**
 * Returns additional IP addresses to listen on. Binding them is retried, because an address may appear later (on a VPN,
 * for example) or currently belong to another master. Loopback is included for SSH tunnels.
 */
function extraListenAddresses({ settings: { tlsSan = [] }, spec: { url, front = url }, clusterDir }: ServeApiOptions): readonly Address[] {
  const { port } = addressOf(isLoopback(urlHost(url)) ? front : url);
  const hosts = new Set([...tlsSan, ...(isMachineDirectory(clusterDir) ? ["127.0.0.1"] : [])]);
  return [...hosts].filter((host) => isIP(host) !== 0 && ![url, front].map(urlHost).includes(host)).map((host) => ({ host, port }));
}

function startControlLoops(
  { name, settings, spec, clusterDir, etcd, links, host }: ServeApiOptions,
  api: RunningApiServer,
  activeKeys: ActiveKeys,
) {
  // `loops` names the control loops to run, and `mirrorOf` lists the upstream registries that the built-in image registry mirrors.
  const { loops = [], mirrorOf = [], schedulerConfig, bootstrapSigner } = settings;
  return startLoops({
    loops,
    name,
    links,
    host,
    api,
    addons: api,
    registry: { mirrorOf, etcd, url: spec.url, directory: join(clusterDir, name, "images"), tls: activeKeys.nodeClient },
    masters: () => listReservedMasterNames(clusterDir, activeKeys.tls.cert, (spec.others ?? []).map(urlHost)),
    get caPem() {
      return activeKeys.ca;
    },
    onCaPem: (run) => activeKeys.onCaChanged(run),
    signer: signerOf(activeKeys),
    ...omitUndefined({ schedulerConfig }),
    ...(bootstrapSigner && { signContent: detachedSignature }),
  });
}

interface StepAsideTargets {
  readonly api: RunningApiServer;
  readonly fronts: readonly SharedAddressListener[];
  readonly others: OtherMasters;
  readonly loops: RunningLoops;
}
function stepAsideWhenUnhealthy({ name, health, host }: ServeApiOptions, { api, fronts, others, loops }: StepAsideTargets): StepAside {
  const logReleaseFailure = ({ message }: Error): void => host.log.warn("cannot hand over the scheduler and controllers", { why: message });
  return new StepAside({
    health,
    host,
    probeOtherMasters: (path) => others.probe(path),
    promptReconnect: api.sendAway,
    stepAside: (why) => {
      // Stop accepting first, so that clients that receive GOAWAY do not reconnect to this master.
      for (const front of fronts) front.setSuspended(true);
      api.stepAside(why);
      loops.setAside(true);
      others.withReadyClient((client) => releaseLeases(client, name)).catch(logReleaseFailure);
    },
    resumeServing: () => {
      // `comeBack` undoes `stepAside`, and `setAside(false)` lets the control loops compete for leadership again.
      api.comeBack();
      for (const front of fronts) front.setSuspended(false);
      loops.setAside(false);
    },
  });
}

interface Address {
  readonly host: string;
  readonly port: number;
}
export const addressOf = (url: string): Address => {
  const endpoint = endpointOf(url);
  if (!("port" in endpoint)) throw new Error(`${url}: the apiserver listens on host and port`);
  return { host: endpoint.host, port: endpoint.port };
};
const urlHost = (url: string): string => addressOf(url).host;

/**
 * Returns the API address for pods: the front if pods can reach it, and otherwise this master's own. The scope is "none" if
 * the master's own address is not a routable IP either, in which case `ip` is only a stand-in.
 */
export function chooseAdvertisedAddress(ownAddress: Address, front: string | undefined): Advertised {
  const shared = front === undefined ? undefined : addressOf(front);
  if (shared !== undefined && isRoutableIp(shared.host)) return { ip: shared.host, port: shared.port, scope: "shared" };
  return { ip: advertisedIp(ownAddress.host), port: ownAddress.port, scope: isRoutableIp(ownAddress.host) ? "own" : "none" };
}
/**
 * Returns this master's entry for the Endpoints of the `kubernetes` Service in a multi-master cluster. Returns
 * undefined unless all masters are routable on the same port, because the Endpoints have a single port.
 */
export function getOwnEndpoint({ url, reachedAt = url, others = [], mayGrow = false }: ApiAddresses): Advertised["own"] {
  const { host, port } = addressOf(reachedAt);
  const isReachableOnSamePort = (other: Address): boolean => isRoutableIp(other.host) && other.port === port;
  return (mayGrow || others.length > 0) && [reachedAt, ...others].map(addressOf).every(isReachableOnSamePort)
    ? { ip: host, port }
    : undefined;
}
function ownEndpointUrlOf(advertise: Advertised): string | undefined {
  const ownAddress = advertise.own ?? (advertise.scope === "own" ? advertise : undefined);
  return ownAddress && `https://${hostPort({ host: ownAddress.ip, port: ownAddress.port })}`;
}
/**
 * Returns the API server's identity. Masters without an advertised address of their own may share a host name, so their
 * URL (`among`) distinguishes them.
 */
export const apiServerIdentity = ({ scope, ip, port }: Advertised, url: string): ApiServerIdentity => ({
  hostname: hostname(),
  ...(scope === "own" ? { address: hostPort({ host: ip, port }) } : { among: url, address: hostPort(addressOf(url)) }),
});
const isRoutableIp = (host: string): boolean => isIP(host) !== 0 && advertisedIp(host) === host;

/** Endpoints must not be loopback addresses. Falls back to another address of this machine, and then to a documentation address. */
function advertisedIp(host: string): string {
  if (isIP(host) !== 0 && !/^(127\.|::1$|0\.0\.0\.0$|::$)/.test(host)) return host;
  const others = Object.values(networkInterfaces()).flatMap((all) => all ?? []);
  return others.find((a) => a.family === "IPv4" && !a.internal && !a.address.startsWith("169.254."))?.address ?? "192.0.2.1";
}
