import { isIP } from "node:net";
import { hostname, networkInterfaces } from "node:os";
import { join } from "node:path";
import { isMachineDirectory, readClusterFile } from "../../../cluster/directory/index.ts";
import * as CLUSTER_LIMITS from "../../../cluster/limits/index.ts";
import { readPki, signerOf } from "../../../cluster/pki/index.ts";
import type { Links } from "../../../cluster/processes/index.ts";
import { isLoopback, toApiBindUrl, VERSION } from "../../../cluster/settings/index.ts";
import type { Advertised, ApiServerIdentity, RunningApiServer } from "../../../control-plane/apiserver/index.ts";
import type { Injector } from "../../../faults/injector/index.ts";
import { LATEST_RELEASE, PREVIOUS_RELEASE } from "../../../kube/meta/release/index.ts";
import { omitUndefined } from "../../../lib/base/index.ts";
import { Disposers, endpointOf } from "../../../lib/host/index.ts";
import { hostPort } from "../../../lib/http/index.ts";
import { detachedSignature } from "../../../lib/pki/index.ts";
import type { EtcdApi } from "../../../store/etcd/api/index.ts";
import type { MemberHealth } from "../../../store/etcd/member/index.ts";
import { serveDashboard } from "../../dashboard/index.ts";
import { type RunningLoops, releaseLeases, startLoops } from "../../loops/index.ts";
import { type ApiConfig, assembleApi } from "../api-assembly/index.ts";
import { ActiveKeys, reloadCertificatesPeriodically } from "./active-keys.ts";
import type { ApiAddresses, ApiArguments } from "./api-messages.ts";
import { type ApiHost, type ApiSettings, buildApiConfig } from "./api-settings.ts";
import { serveJoin } from "./join-endpoint.ts";
import { listReservedMasterNames } from "./master-names.ts";
import { OtherMasters, readOtherMasterUrls } from "./other-masters.ts";
import { createPodDialer } from "./pods-door.ts";
import { SharedAddressListener } from "./shared-address-listener.ts";
import { StepAside } from "./step-aside.ts";

// This module assembles the Kubernetes API server of one master (a control-plane process), with its dashboard and its
// control loops (controllers and scheduler).
//
// The option `spec` holds the API server's addresses. The server listens on the master's own URL (`spec.url`). If the cluster has a
// load-balanced URL that all masters share (`spec.front`), it listens on that too. Names such as `frontFd` refer to this shared
// address. The exception is `frontProxy`, which has its Kubernetes meaning: the credentials for calling aggregated API servers.

export interface ServeApiOptions extends ApiArguments {
  readonly etcd: EtcdApi;
  readonly health: MemberHealth;
  /** Injects faults into the requests of API clients. */
  readonly injector: Injector;
  /** Reports which other masters the store member has a peer connection to. */
  readonly links: Links;
  /** Until this resolves with true, the cluster may have masters that serve only the previous release of Kubernetes. */
  readonly isUpgradeFinished: () => Promise<boolean>;
  /** The services of the runtime environment: the clock, the logger and the random number generator. */
  readonly host: ApiHost;
  /** Called with the file descriptor when this master binds the shared address, and with undefined when it releases it. */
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
    // `dial` opens the API server's connections to pods and Services, which are in a separate network if the cluster is rootless.
    ...(clusterDir !== undefined && { dial: createPodDialer(clusterDir) }),
    // A replayed recording has the RBAC bindings of another cluster, so only administrators are authorized.
    ...(isReplay && { dial: rejectDial, authorization: [] }),
    clock: host.clock,
    log: host.log,
    tokenKey: activeKeys.serviceAccountKey,
    kubeletClient: activeKeys.kubeletClient,
    frontProxy: activeKeys.frontProxy,
    caPem: activeKeys.ca,
    tls: activeKeys.tls,
    advertise,
    identity: apiServerIdentity(advertise, spec.url),
    // Requests from web pages in a browser are allowed only with these Origin and Host headers.
    pages: {
      origins: allowedOrigins,
      hosts: [...allowedHosts, ...(settings.tlsSan ?? []), ...[spec.url, spec.front ?? spec.url].map(urlHost)],
    },
  } satisfies Partial<ApiConfig>;
}

/** A stopping master ends its watches after this time at the latest. It is well within the time that the API thread gets to stop. */
const LEASE_RELEASE_WAIT_MS = 100;

/** Starts a master's API server on its own address, and on the address that all masters share. */
export async function serveApi(options: ServeApiOptions, disposers: Disposers): Promise<ServedApi> {
  const { name, settings, etcd, health, injector, links, host, spec, clusterDir, dashboard } = options;
  // The parent process may have passed listening sockets for the master's own address and for the shared address.
  const { apiFd: ownFd, frontFd: sharedFd, joinsFront: othersAlreadyAccept = false } = options;
  const activeKeys = new ActiveKeys(readPki(clusterDir));
  const config = configureClusterApi(options, activeKeys);
  const ownAddress = ownFd === undefined ? addressOf(toApiBindUrl(settings, spec.url)) : { fd: ownFd };
  // If other masters already accept connections on the shared socket, this master does so only once it is ready.
  const listen = [ownAddress, ...(sharedFd === undefined || othersAlreadyAccept ? [] : [{ fd: sharedFd }])];
  // `health.sickness` is the reason why the store member is unhealthy, or undefined if it is healthy.
  const storeHealth = {
    isSick: () => health.sickness !== undefined,
    isSlow: () => health.isSlow === true,
    masterNames: () => ({ own: name, silentLeader: health.suspicion?.silentLeader }),
  };
  const newestRelease = async () => ((await options.isUpgradeFinished()) ? LATEST_RELEASE : PREVIOUS_RELEASE);
  const api = await assembleApi(
    { ...config, newestRelease, electionMs: settings.store?.electionMs, etcd, listen, injector, ...storeHealth },
    disposers,
  );
  disposers.use(reloadCertificatesPeriodically({ readPki: () => readPki(clusterDir), keys: activeKeys, api, host }));
  // Serve the endpoint that `trimast join` calls to add a machine to the cluster.
  serveJoin(api, { etcd, links, dataDir: clusterDir, host });
  // The dashboard's login links and sessions depend on the service account key, so they become invalid when that key is rotated.
  const key = (): string => activeKeys.serviceAccountKey;
  disposers.use(dashboard && serveDashboard({ ...dashboard, name, api, etcd, host, version: VERSION, dataDir: clusterDir, key }));
  // These parts stop when the master begins to drain: the Leases move at once, and no listener is opened or resumed any more.
  const whileServing = new Disposers();
  disposers.defer(whileServing.dispose);
  const loops = whileServing.use(startControlLoops(options, api, activeKeys));
  const sharedAddress = spec.front === undefined ? undefined : addressOf(toApiBindUrl(settings, spec.front));
  const sharedListener = whileServing.use(
    new SharedAddressListener({
      api,
      host,
      address: sharedAddress,
      fd: sharedFd,
      listensWhenReady: othersAlreadyAccept,
      onSocketChanged: options.onFrontSocketChanged,
    }),
  );
  // Also listen on the extra IP addresses in the server's certificate. Such an address may never be assigned to this machine, so
  // binding it is retried only rarely. The interval is borrowed from the retries for a shared address that is a DNS name.
  const retryMs = CLUSTER_LIMITS.FRONT_NAME_RETRY_MS;
  const extraListeners = extraListenAddresses(options).map((address) =>
    whileServing.use(new SharedAddressListener({ api, host, address, retryMs })),
  );
  const ownEndpointUrl = ownEndpointUrlOf(config.advertise);
  const others = new OtherMasters({
    api,
    clock: host.clock,
    readConfiguredUrls: () => readOtherMasterUrls(clusterDir, spec),
    ownEndpointUrl,
    // The client certificate for calls to kubelets also authenticates this master to the other masters.
    tls: activeKeys.kubeletClient,
  });
  whileServing.use(stepAsideWhenUnhealthy(options, { api, sharedListeners: [sharedListener, ...extraListeners], others, loops }));
  // Without a working store, releasing the Leases takes all the time that a stop has. The watches must not be cut off meanwhile.
  disposers.defer(() => host.clock.after(LEASE_RELEASE_WAIT_MS, () => api.sendAway({ endsWatches: true })));
  const drain = async (): Promise<void> => void (await Promise.all([whileServing.dispose(), api.drain()]));
  return { ...api, drain, reloadKeys: () => activeKeys.apply(readPki(clusterDir), api) };
}

/**
 * Returns additional addresses to listen on, which are the IP addresses among the certificate's extra SANs. Binding them
 * is retried, because an address may appear later (on a VPN, for example) or currently belong to another master.
 */
function extraListenAddresses({ settings, spec: { url, front = url }, clusterDir }: ServeApiOptions): readonly Address[] {
  // A wildcard address already includes the others of its family.
  const isBound = (host: string): boolean => settings.apiBindHost === "::" || (settings.apiBindHost === "0.0.0.0" && isIP(host) === 4);
  const tlsSan = (settings.tlsSan ?? []).filter((host) => !isBound(host));
  const { port } = addressOf(isLoopback(urlHost(url)) ? front : url);
  // A master that was set up by `trimast init` or `trimast join` also listens on loopback, for SSH tunnels.
  const loopbackHosts = isMachineDirectory(clusterDir) ? ["127.0.0.1"] : [];
  const hosts = new Set([...tlsSan, ...loopbackHosts]);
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
    // Passing an API server as `addons` enables the built-in add-ons that provide volumes, addresses and metrics for nodes.
    addons: api,
    registry: { mirrorOf, etcd, url: spec.url, directory: join(clusterDir, name, "images"), tls: activeKeys.kubeletClient },
    // `masters` lists the masters' names. A node's request for a certificate with one of these names is not approved automatically,
    // because the node could use that certificate to impersonate a master.
    masters: () => listReservedMasterNames(clusterDir, activeKeys.tls.cert, (spec.others ?? []).map(urlHost)),
    get caPem() {
      return activeKeys.ca;
    },
    // Lets the controllers subscribe to changes of `caPem`.
    onCaPem: (listener) => activeKeys.onCaChanged(listener),
    signer: signerOf(activeKeys),
    ...omitUndefined({ schedulerConfig }),
    // Passing `signContent` enables the bootstrap signer controller, which signs the cluster-info ConfigMap with bootstrap tokens.
    ...(bootstrapSigner && { signContent: detachedSignature }),
  });
}

interface StepAsideTargets {
  readonly api: RunningApiServer;
  readonly sharedListeners: readonly SharedAddressListener[];
  readonly others: OtherMasters;
  readonly loops: RunningLoops;
}
/**
 * Makes this master step aside while its store member is unhealthy and another master is ready: it stops serving API
 * clients, so that they reconnect to another master, and gives up the leadership of its control loops.
 */
function stepAsideWhenUnhealthy({ name, health, host }: ServeApiOptions, targets: StepAsideTargets): StepAside {
  const { api, sharedListeners, others, loops } = targets;
  const logReleaseFailure = ({ message }: Error): void => host.log.warn("cannot hand over the scheduler and controllers", { why: message });
  return new StepAside({
    health,
    host,
    probeOtherMasters: (path) => others.probe(path),
    sendAway: api.sendAway,
    stepAside: (why) => {
      // Stop accepting first, so that clients that receive GOAWAY do not reconnect to this master.
      for (const listener of sharedListeners) listener.setSuspended(true);
      api.stepAside(why);
      // Stop the control loops, and release their leader-election Leases through a healthy master.
      loops.setSuspended(true);
      others.withReadyClient((client) => releaseLeases(client, name)).catch(logReleaseFailure);
    },
    comeBack: () => {
      // Accept requests and connections again, and let the control loops compete for leadership.
      api.comeBack();
      for (const listener of sharedListeners) listener.setSuspended(false);
      loops.setSuspended(false);
    },
  });
}

interface Address {
  readonly host: string;
  readonly port: number;
}
export const addressOf = (url: string): Address => {
  const endpoint = endpointOf(url);
  if (!("port" in endpoint)) throw new Error(`${url}: the API server's URL must have a host and a port`);
  return { host: endpoint.host, port: endpoint.port };
};
const urlHost = (url: string): string => addressOf(url).host;

/**
 * Returns the API address to advertise to pods. Its `scope` tells which address was chosen:
 * - "shared": the address that all masters share, if it is a routable IP address.
 * - "own": otherwise this master's address, if it is a routable IP address.
 * - "none": neither is routable, so `ip` is only a placeholder.
 */
export function chooseAdvertisedAddress(ownAddress: Address, sharedUrl: string | undefined): Advertised {
  const shared = sharedUrl === undefined ? undefined : addressOf(sharedUrl);
  if (shared !== undefined && isRoutableIp(shared.host)) return { ip: shared.host, port: shared.port, scope: "shared" };
  return { ip: advertisedIp(ownAddress.host), port: ownAddress.port, scope: isRoutableIp(ownAddress.host) ? "own" : "none" };
}
/**
 * Returns this master's entry for the Endpoints of the `kubernetes` Service in a multi-master cluster. Returns
 * undefined unless all masters are routable on the same port, because the Endpoints have a single port.
 */
export function getOwnEndpoint(addresses: ApiAddresses): Advertised["own"] {
  // The URL at which other machines reach this master differs from `url` if that is a wildcard address.
  const { url, reachedAt: externalUrl = url, others: otherMasterUrls = [], mayGrow: mastersMayJoinLater = false } = addresses;
  const { host, port } = addressOf(externalUrl);
  const isMultiMaster = mastersMayJoinLater || otherMasterUrls.length > 0;
  const isReachableOnSamePort = (other: Address): boolean => isRoutableIp(other.host) && other.port === port;
  return isMultiMaster && [externalUrl, ...otherMasterUrls].map(addressOf).every(isReachableOnSamePort) ? { ip: host, port } : undefined;
}
/**
 * Returns the URL that is advertised for this master alone: its entry from `getOwnEndpoint` (`advertise.own`), or else the
 * address from `chooseAdvertisedAddress` if that belongs to this master.
 */
function ownEndpointUrlOf(advertise: Advertised): string | undefined {
  const ownAddress = advertise.own ?? (advertise.scope === "own" ? advertise : undefined);
  return ownAddress && `https://${hostPort({ host: ownAddress.ip, port: ownAddress.port })}`;
}
/**
 * Returns the identity from which the name of the API server's Lease is derived. Masters that do not advertise their own address
 * may share a machine, and therefore a host name. The field `among` is an extra value that tells them apart, and is set to the master's URL.
 */
export const apiServerIdentity = ({ scope, ip, port }: Advertised, url: string): ApiServerIdentity => ({
  hostname: hostname(),
  ...(scope === "own" ? { address: hostPort({ host: ip, port }) } : { among: url, address: hostPort(addressOf(url)) }),
});
const isRoutableIp = (host: string): boolean => isIP(host) !== 0 && advertisedIp(host) === host;

/**
 * Returns `host` if it is valid in an Endpoints object, which excludes DNS names, loopback and wildcard addresses. Otherwise it
 * returns another address of this machine or, if there is none, an address from the range reserved for documentation.
 */
function advertisedIp(host: string): string {
  if (isIP(host) !== 0 && !/^(127\.|::1$|0\.0\.0\.0$|::$)/.test(host)) return host;
  const others = Object.values(networkInterfaces()).flatMap((all) => all ?? []);
  return others.find((a) => a.family === "IPv4" && !a.internal && !a.address.startsWith("169.254."))?.address ?? "192.0.2.1";
}
