import { createHash } from "node:crypto";
import { join } from "node:path";
import { findStoreFolder, requireStoreFolder, throwIfRestoreUnfinished } from "../../cluster/directory/index.js";
import * as CLUSTER_LIMITS from "../../cluster/limits/index.js";
import { lockStoreFolder } from "../../cluster/lock/index.js";
import { apiAddress } from "../../cluster/pki/index.js";
import { configuredDashboardUrl, waitForEphemeralPorts } from "../../cluster/processes/index.js";
import { type ClusterSpec, type MasterArguments, type MasterSpec, toClientBindUrls } from "../../cluster/settings/index.js";
import { noteRefusedUser, withClientFaults } from "../../faults/store/index.js";
import { type Bytes, check, omitUndefined } from "../../lib/base/index.js";
import { Disposers, type Host, type Log, type Net, startOrUnwind } from "../../lib/host/index.js";
import {
  createLocalUserFilter,
  createNodeClock,
  createNodeDisk,
  createNodeRandom,
  createProgramOwners,
  grpcNet,
  type WireNetOptions,
  wireNet,
} from "../../lib/host/node/index.js";
import { getMemoryBudget, logExceededLimits, ResponseQueue } from "../../lib/wire/socket/index.js";
import { openLevelBackend } from "../../store/backend/index.js";
import { setAside } from "../../store/disposal/index.js";
import { type Identity, WAL_DIRECTORY } from "../../store/etcd/decision/index.js";
import { MEMBER_LIST_PATH, PEER_STATUS_PATH, StartGuard } from "../../store/etcd/guard/index.js";
import { deriveTimeouts, MEMBER_LIMITS, MemberApi, type MemberConfig, StoreMember } from "../../store/etcd/member/index.js";
import { FRAME_BYTES_MAX, LINK_QUEUE_BYTES_MAX } from "../../store/etcd/peer/index.js";
import { type ClientPort, etcdMethods, GRPC_OVERHEAD_BYTES, type RpcMethod } from "../../store/etcd/rpc/index.js";
import { beginLoad, MVCC_FROM, MVCC_TO } from "../../store/mvcc/index.js";
import { createRaft } from "../../store/raft/index.js";
import { createWal, openWal } from "../../store/wal/index.js";
import type { BackupScheduler } from "../backups/index.js";
import { MasterFaults, offsetClock } from "../faults/index.js";
import { checkVip, type VipAssignment, VipManager, type VipManagerOptions } from "../held-front/index.js";
import { MACHINE_LIMITS } from "../machine/index.js";
import { adminMethods } from "./admin-methods.js";
import type { ApiArguments } from "./api/api-messages.js";
import { type ApiThread, startApiThread } from "./api/api-thread-host.js";
import { createAuth } from "./auth/index.js";
import { createBackupScheduler } from "./backup-setup.js";
import { type Instance, listInstances, withInstanceUrls } from "./client-ports/instances.js";
import { openClientPorts, type ServeClients, toServerOptions } from "./client-ports/ports.js";
import { serveContainerHealth } from "./container-health.js";
import { statusOf, type WatchedMember } from "./control.js";
import { Departure, type DepartureParts } from "./departure.js";
import { handleHttp, type Served } from "./http.js";
import { startKeyMaintenance } from "./key-maintenance.js";
import { Metrics, sumTraffic } from "./metrics.js";
import { PeerProber } from "./peer-prober.js";
import { loadTlsConfig, type Security } from "./security.js";
import { createSlowRequestLogger } from "./slow-requests.js";
import { createEtcdPeerWarning } from "./start/etcd-peer-warning.js";
import { buildGuardDependencies } from "./start/guard-dependencies.js";
import { sha1 } from "./start/ids.js";
import { getServiceCommand, type LaunchFields, type LaunchMode, toLaunchMode } from "./start/launch-mode.js";
import { OldMasterNotifier } from "./start/old-masters.js";
import { capRequestSize, checkPublishLimits, publishWhenPossible } from "./start/publish.js";

// A master is one control-plane process: a Raft store member with its etcd client ports and, optionally, a Kubernetes API
// server on a worker thread. This module starts a master and wires its components together. A `StartGuard` first verifies
// that the data directory belongs to this cluster and is safe to start from.
//
// The "front" is the Kubernetes API address that all masters share. With the setting `holdFront`, it is a virtual IP (VIP),
// which one master at a time assigns to its machine.
//
// `MasterFaults` holds the faults that can be injected into a master for testing: `brake` slows down or hangs its storage,
// `clockOffsetMs` shifts its clock, and `clients` has the injectors that disturb requests to the Kubernetes API and to the store.

export interface MasterOptions extends Omit<MasterArguments, "controlSocket" | "attached" | "logFormat" | "logLevel"> {
  readonly log: Log;
  /** Lets the caller inject disk, clock and network faults into this master. */
  readonly faults?: MasterFaults;
  /** If set, the API server starts only when this promise resolves, and `startMaster` does not wait for it. */
  readonly mayServe?: Promise<void>;
  /** Called when the master holds the lock of its directory. */
  readonly locked?: () => void;
  /** Called when all threads have loaded their code. The argument is true if there is no API thread. */
  readonly loaded?: (isStoreOnly: boolean) => void;
  /** Called when the member is open but has not published its name and client URLs yet. A rejection aborts startup. */
  readonly inspect?: (member: StoreMember) => Promise<void>;
  /** Called when the member is open, with the components that `trimast status` reports on. Startup continues, and may still fail. */
  readonly opened?: (statusSources: WatchedMember) => void;
  /** Called if the member has no applied state yet, and must receive it from its peers before serving clients. */
  readonly waiting?: (member: StoreMember) => Promise<void>;
  /** Called before the client ports open. A rejection aborts startup. */
  readonly beforeServing?: (member: StoreMember, api: MemberApi) => Promise<void>;
  /** If true, old revisions are compacted before they fill the store's quota. */
  readonly compactsNearQuota?: boolean;
  /** Called when an operator has requested a restart. The process should stop the master and exit. */
  readonly restart?: () => void;
  /** Runs before `restart`. If it rejects, the master keeps running, and the operator gets the reason. */
  readonly checkNextStart?: () => Promise<void>;
  /** Called when the member has failed irrecoverably. The process must exit. */
  readonly fatal: (error: unknown) => void;
  /** Called when the member was removed from its cluster. The process should stop the master and exit. */
  readonly removed?: () => void;
}

export interface RunningMaster {
  readonly member: StoreMember;
  /** The member's etcd API, for callers in this process. */
  readonly api: MemberApi;
  readonly clientPorts: readonly ClientPort[];
  /** Resolves when the Kubernetes API server is ready. It is undefined for a master without one. */
  readonly serving: Promise<void> | undefined;
  /** Undefined if this master saves no automatic backups. */
  readonly backups?: Pick<BackupScheduler, "save"> | undefined;
  /** Returns the file descriptor of the front's socket, if this master has it. */
  frontFd(): number | undefined;
  /** Moves the clients to other masters, as a planned stop does, but keeps the member running, so that it can be removed. */
  leave(): Promise<void>;
  /** By default, leadership is transferred and calls in progress finish first. Pass `transfer: false` when all members stop at once. */
  stop(options?: { readonly transfer: boolean }): Promise<void>;
}

/**
 * `start` is the launch mode, which says how the master was started: on its own (`trimast etcd` or the library), by a command
 * such as `trimast up`, or as a service that a service manager restarts. A service runs either `trimast master`, or
 * `trimast serve`, which `trimast init` and `trimast join` install. `getServiceCommand` returns "master" or "serve"
 * accordingly, and undefined for a master that is not a service.
 */
type StartOptions = Omit<MasterOptions, keyof LaunchFields> & { readonly start: LaunchMode; readonly faults: MasterFaults };

/** Starts a master. On failure all resources are released, so the caller may retry. */
export async function startMaster(masterOptions: MasterOptions): Promise<RunningMaster> {
  const { faults = new MasterFaults() } = masterOptions;
  const options: StartOptions = {
    ...masterOptions,
    start: toLaunchMode(masterOptions),
    cluster: capRequestSize(masterOptions.cluster, masterOptions.log),
    faults,
  };
  const spec = options.cluster.masters.find((m) => m.name === options.name);
  if (!spec)
    throw new Error(`no master named ${options.name}: the configuration has ${options.cluster.masters.map((m) => m.name).join(", ")}`);
  throwIfRestoreUnfinished(options.dataDir);
  checkPublishLimits(spec, options.cluster.store);
  const vip = options.cluster.holdFront ? checkVip(options.cluster) : undefined;
  const storeFolder = requireStoreFolder(options.dataDir);
  const disk = options.faults.brake.disk(await createNodeDisk(storeFolder));
  const lock = await lockStoreFolder(storeFolder);
  return startOrUnwind(async (disposers) => {
    disposers.defer(() => lock.release());
    // A restore may have begun between the first check and the lock.
    throwIfRestoreUnfinished(options.dataDir);
    disposers.use(logExceededLimits(options.log));
    options.locked?.();
    await waitForEphemeralPorts([spec]);
    const thread = disposers.use(startApiThreadIfNeeded(options, spec));
    faults.clients.api = thread?.injector;
    return serveMaster(options, spec, { disk, disposers, thread, vip });
  });
}

/** Starts the API thread, which loads its code while the store opens. Returns undefined for a master without an API. */
function startApiThreadIfNeeded(options: StartOptions, spec: MasterSpec): ApiThread | undefined {
  const { log, fatal, loaded = () => {} } = options;
  const args = apiArguments(options, spec);
  const isStoreOnly = args === undefined;
  if (isStoreOnly) {
    loaded(isStoreOnly);
    return undefined;
  }
  const { clockOffsetMs } = options.faults;
  return startApiThread({
    args: { ...args, clockOffsetMs },
    log: log.with({ member: spec.name }),
    onLoaded: () => loaded(isStoreOnly),
    onFatal: fatal,
  });
}

const PEER_LIMITS = { linkQueueBytesMax: LINK_QUEUE_BYTES_MAX, frameBytesMax: FRAME_BYTES_MAX };
check(
  CLUSTER_LIMITS.REQUEST_BYTES_SETTING_MAX <= MEMBER_LIMITS.PROPOSAL_BYTES_MAX,
  "the request size limit must not exceed the proposal size limit",
);

interface StartResources {
  readonly disk: Host["disk"];
  readonly disposers: Disposers;
  readonly thread: ApiThread | undefined;
  readonly vip: VipAssignment | undefined;
}

/** Returns undefined if this master has no API server or the cluster uses no virtual IP. */
function createVipManager(
  { thread, vip }: StartResources,
  oldMasterNotifier: OldMasterNotifier,
  managerOptions: Omit<VipManagerOptions, "assignment" | "listeningFd" | "mayBeUsedByOtherCluster">,
): VipManager | undefined {
  // This master must not take the virtual IP while a cluster that this one has replaced may still be using it.
  const mayBeUsedByOtherCluster = (): boolean => oldMasterNotifier.mustYieldVirtualIp;
  return (
    vip && thread && new VipManager({ ...managerOptions, assignment: vip, mayBeUsedByOtherCluster, listeningFd: () => thread.frontFd() })
  );
}

/** Sets up TLS and the peer network, and runs the startup safety checks, before the member is opened. */
async function prepareMember(options: StartOptions, spec: MasterSpec, disk: Host["disk"]) {
  const { dataDir, start: launchMode } = options;
  const clock = offsetClock(createNodeClock(), options.faults.clockOffsetMs);
  let guard: StartGuard | undefined;
  const log = options.log.with({ member: spec.name });
  const security = await loadTlsConfig(options.cluster, spec, { dataDir, clusterDir: launchMode.clusterDir ?? dataDir, log });
  const handleGuardRequest = (path: string, request: Bytes): Promise<Bytes> | undefined => guard?.handlePeerRequest(path, request);
  // `spec.serving` holds the settings for serving clients. The filter admits or rejects a local connection based on its Unix user.
  const owners = options.hasUserLookup ? createProgramOwners() : undefined;
  const localUserFilter = createLocalUserFilter(spec.serving?.allowedUsers ?? [], log, owners, (reason) =>
    noteRefusedUser(options.faults.clients.store, reason),
  );
  const limits = { ...PEER_LIMITS, silenceMs: deriveTimeouts(options.cluster.store).linkSilenceMs };
  const net = await createPeerNetwork({
    limits,
    // This handles the RPCs that peers send during their own startup checks, such as a request for the member list.
    calls: handleGuardRequest,
    security: security.peer,
    admit: localUserFilter,
    // This is called when a real etcd member tries to connect. It is rejected, because the peer protocols differ.
    etcdRefused: createEtcdPeerWarning(log, spec.name),
  });
  // `Host` bundles the operating system services that the member uses, so that simulation tests can replace them.
  const host: Host = { clock, net, log, disk, random: createNodeRandom() };
  const startContext = { ...options, clusterDir: launchMode.clusterDir, spec, log };
  const guardDependencies = buildGuardDependencies(startContext, options, { ...host, security: security.peer, admit: localUserFilter });
  guard = await StartGuard.check(guardDependencies);
  // These texts are the fixes that error messages suggest: how to rejoin the cluster, and how to force a new cluster.
  const { rejoinFix, forceFix } = guardDependencies.messageContext;
  return {
    host,
    security,
    localUserFilter,
    startContext,
    guard,
    config: { ...memberConfig(options, spec, guard.identity), rejoinFix, forceFix },
  };
}

/**
 * Opens the store member, and starts the client ports, the API server and the background tasks. Once startup has
 * succeeded, stopping transfers leadership by default.
 */
async function serveMaster(options: StartOptions, spec: MasterSpec, resources: StartResources): Promise<RunningMaster> {
  const { cluster, faults, start: launchMode } = options;
  const { disposers, thread } = resources;
  const { host, security, localUserFilter, startContext, guard, config } = await prepareMember(options, spec, resources.disk);
  const metrics = new Metrics();
  const clientPorts: ClientPort[] = [];
  // Disposers run in reverse order. The ports close after the member stops, so that unfinished calls get its errors.
  disposers.defer(() => Promise.all(clientPorts.map((port) => port.close())));
  const member = await openMember(options, { host, config, removed: () => guard.onMemberRemoved(), metrics });
  let stopOptions = { transfer: false };
  disposers.defer(() => member.stop(stopOptions));
  disposers.use(guard);
  await guard.onMemberOpened(member);
  // A disaster recovery replaces a cluster with a new one. This tells the old cluster's masters that they were replaced, to prevent a
  // split brain.
  const oldMasterNotifier = new OldMasterNotifier(startContext, member, guard);
  await options.inspect?.(member);
  // As with etcd's initial corruption check, compare this member's data with that of its peers.
  if (options.cluster.store.initialCorruptCheck && member.state.appliedIndex > 0) await member.compareData();
  const storeApi = new MemberApi(member);
  // The master's own components and health checks use this instance. It also works on a learner, and ignores the configured limit on learners.
  const internalStoreApi = new MemberApi(member, { learnersMax: MACHINE_LIMITS.MASTERS_MAX });
  const backups = createBackupScheduler(options, { member, api: storeApi, metrics, host });
  const vipManager = createVipManager(resources, oldMasterNotifier, { member, store: storeApi, host, electionMs: config.electionMs });
  const departure = createDeparture({ member, clientPorts, thread }, { vipManager, backups }, disposers);
  disposers.use(faults.clients.store);
  // Clear any injected disk fault first, because a hung disk would block the shutdown.
  disposers.defer(() => faults.setDisk(undefined));
  const components = { name: spec.name, member, metrics, backups, faults, departure, service: getServiceCommand(options.start) };
  // `trimast status` reports on these components. The field `guard` supplies the masters of a conflicting cluster (it is not the
  // `StartGuard`), `front` supplies the state of the virtual IP, and `links` supplies the state of the connections to peers.
  const statusSources = { ...components, guard: oldMasterNotifier, front: vipManager, links: disposers.use(new PeerProber(member)) };
  options.opened?.(statusSources);
  const admin = adminMethods(member, storeApi, {
    status: () => statusOf(statusSources),
    // Only a service can be restarted remotely, because its service manager starts it again after it exits.
    restart: components.service === undefined ? undefined : options.restart,
    checkNextStart: options.checkNextStart,
    departure,
    backups,
  });
  void oldMasterNotifier.runUntilStopped();
  await guard.waitUntilSafeToServe();
  const published = publishWhenPossible(member, spec);
  // A joining member has an empty store, and must not serve yet. It publishes its name and client URLs through Raft, so
  // it has caught up once it has applied that entry.
  if (member.state.appliedIndex === 0) await Promise.all([options.waiting?.(member), published]);
  await options.beforeServing?.(member, storeApi);
  const probed = { member, api: internalStoreApi, metrics, departure };
  await serveClients({ cluster, spec, security, admit: localUserFilter, clientPorts, probed }, { ...components, storeApi, admin });
  const storeServices = { member, methods: etcdMethods(internalStoreApi), nowMs: () => host.clock.monotonicMs() };
  const kubeApi = await thread?.startServer(storeServices, options.mayServe);
  disposers.use(await serveContainerHealth(probed, kubeApi?.ready));
  const maintained = { thread, cluster, member, api: internalStoreApi, security, backups, host };
  if (launchMode.clusterDir !== undefined) startKeyMaintenance({ ...maintained, dataDir: launchMode.clusterDir }, disposers);
  backups?.start();
  if (kubeApi !== undefined) vipManager?.start(kubeApi.ready);
  // A removed member can complete no write, so its clients must move at once. An error is reported by the stop that follows.
  member.onRemoved(() => void departure.leave().catch(() => {}));
  return {
    member,
    api: storeApi,
    backups,
    clientPorts,
    serving: kubeApi?.ready,
    frontFd: () => (departure.hasBegun ? undefined : thread?.frontFd()),
    leave: () => departure.leave(),
    stop: (requestedStop = { transfer: true }) => {
      stopOptions = requestedStop;
      // A hung disk that was injected would keep the calls from finishing.
      faults.setDisk(undefined);
      return requestedStop.transfer ? departure.leave().finally(disposers.dispose) : disposers.dispose();
    },
  };
}

function createDeparture(
  parts: Omit<DepartureParts, "stopServices" | "vipManager">,
  { vipManager, backups }: { readonly vipManager: VipManager | undefined; readonly backups: BackupScheduler | undefined },
  disposers: Disposers,
): Departure {
  // The API thread stops before the member, because it needs the store to release its Leases.
  const services = new Disposers();
  services.defer(() => Promise.all([parts.thread?.stop().then(() => vipManager?.stop()), backups?.stop()]));
  disposers.defer(services.dispose);
  return new Departure({ ...parts, vipManager, stopServices: services.dispose });
}

interface PortDependencies extends Pick<ServeClients, "admit"> {
  /** The health pages read through this API, which a learner serves too, as in etcd. */
  readonly probed: Served;
  readonly cluster: ClusterSpec;
  readonly spec: MasterSpec;
  readonly security: Security;
  /** Each port is added as soon as it is open, so that it is closed if a later one fails. */
  readonly clientPorts: ClientPort[];
}

async function serveClients(
  { cluster, spec, security, admit, probed, clientPorts }: PortDependencies,
  rpc: RpcDependencies,
): Promise<void> {
  const handle = handleHttp(probed);
  const boundSpec = { ...spec, clientUrls: toClientBindUrls(cluster, spec) };
  for (const instance of [undefined, ...listInstances(cluster, spec)]) {
    const serving = buildRpcOptions(spec, rpc, instance);
    clientPorts.push(...(await openClientPorts(instance?.spec ?? boundSpec, security, { admit, serving, handle })));
  }
  rpc.metrics.traffic = () => sumTraffic(clientPorts.map((p) => p.traffic()));
}

interface RpcDependencies {
  readonly member: StoreMember;
  readonly storeApi: MemberApi;
  readonly metrics: Metrics;
  readonly faults: MasterFaults;
  readonly admin: readonly RpcMethod[];
  readonly departure: Departure;
}

/** Returns the RPC methods and the limits of the client ports. */
function buildRpcOptions(spec: MasterSpec, dependencies: RpcDependencies, instance: Instance | undefined) {
  const { member, storeApi, metrics, faults, admin, departure } = dependencies;
  // `member.parts` exposes the dependencies and the configuration with which the member was opened.
  const { clock, log } = member.parts.host;
  // An injected fault applies to one user's requests. `member.gate` authenticates each request, and so determines its user.
  const deps = { api: storeApi, authenticator: member.gate, clock, injector: faults.clients.store, isLeaving: () => departure.hasBegun };
  const withFaults = instance ? withInstanceUrls(withClientFaults({ ...deps, instance: instance.name }), instance) : withClientFaults(deps);
  const etcd = etcdMethods(withFaults, new ResponseQueue(getMemoryBudget()), () => member.isLearner);
  const methods = [...metrics.counted(departure.openEndedCalls.track(etcd)), ...admin];
  return {
    ...withRequestMetrics(methods, { metrics, log, slowMs: spec.serving?.slowRequestMs }),
    receiveBytesMax: member.parts.config.requestBytesMax + GRPC_OVERHEAD_BYTES,
    nowMs: () => clock.monotonicMs(),
    keepsUserAgent: faults.clients.store.onNote !== undefined,
    ...toServerOptions(spec.serving),
  };
}

interface MemberDependencies {
  readonly host: Host;
  readonly config: MemberConfig;
  readonly removed?: () => void;
  readonly onForceNewCluster?: (state: { readonly committedRevision: number }) => void;
  readonly metrics: Metrics;
}
type MemberOptions = Pick<StartOptions, "cluster" | "dataDir" | "faults" | "fatal">;

export async function openMember(
  options: MemberOptions,
  { host, config, removed = () => {}, onForceNewCluster = () => {}, metrics }: MemberDependencies,
): Promise<StoreMember> {
  const { log, disk } = host;
  const backendPaths = { directory: "backend", nativeDirectory: join(findStoreFolder(options.dataDir), "backend") };
  let member: StoreMember | undefined;
  // The member calls this several times a second, with the time by which the event loop has delayed its timer.
  const onLateTick = (ms: number): void => {
    metrics.loopLag.observe(ms);
    if (ms <= config.heartbeatMs || member?.isLeader !== true || member.peers.views().length === 0) return;
    metrics.lateHeartbeats++;
    log.warn("leader failed to send out heartbeat on time", { lateMs: Math.round(ms), heartbeatMs: config.heartbeatMs });
  };
  member = await StoreMember.open({
    host,
    config,
    walDirectory: WAL_DIRECTORY,
    openBackend: async () => metrics.timedBackend(options.faults.brake.backend(await openLevelBackend({ log, disk, ...backendPaths }))),
    // `setAside` renames the damaged backend's directory, so that its data is not lost.
    discardBackend: async () => {
      await setAside(disk, backendPaths.directory);
    },
    openWal: async (from) => {
      const opened = await openWal(from);
      return opened === "absent" ? opened : { ...opened, wal: metrics.timedWal(opened.wal) };
    },
    createWal: async (from) => metrics.timedWal(await createWal(from)),
    createRaft,
    // `beginLoad` builds the in-memory MVCC state from the backend keys in `mvccRange`.
    beginLoad,
    auth: createAuth(options.cluster.store, () => host.clock.wallMs()),
    mvccRange: { from: MVCC_FROM, to: MVCC_TO },
    sha256: newSha256,
    sha1: (data: Bytes) => sha1(data),
    fatal: options.fatal,
    removed,
    onForceNewCluster,
    roundTrip: (to, ms) => metrics.roundTrip(to, ms),
    late: onLateTick,
  });
  return member;
}

/** Returns the API server URLs that other machines can connect to: this master's in `reachedAt`, and the other masters' in `others`. */
function apiAddresses({ masters }: ClusterSpec, name: string): Pick<ApiArguments["spec"], "reachedAt" | "others"> {
  const apiUrlsFor = (selected: readonly MasterSpec[]): readonly string[] => selected.flatMap((master) => apiAddress({}, master) ?? []);
  const [reachedAt] = apiUrlsFor(masters.filter((master) => master.name === name));
  return { ...omitUndefined({ reachedAt }), others: apiUrlsFor(masters.filter((master) => master.name !== name)) };
}

/** Returns the API thread's arguments as plain data, or undefined for a master without an API. */
function apiArguments(options: StartOptions, { apiUrl, serving }: MasterSpec): ApiArguments | undefined {
  if (apiUrl === undefined) return undefined;
  const { cluster, name, start: launchMode, dataDir, frontFd, joinsFront, apiFd, dashboard = configuredDashboardUrl(cluster) } = options;
  return {
    name,
    settings: { ...cluster, ...omitUndefined({ serving }) },
    spec: {
      url: apiUrl,
      ...omitUndefined({ front: cluster.front }),
      ...apiAddresses(cluster, name),
      // Under `trimast serve`, the cluster may grow: more masters may join while this master is running.
      mayGrow: getServiceCommand(launchMode) === "serve",
    },
    clusterDir: launchMode.clusterDir ?? dataDir,
    auditLog: join(dataDir, "audit.log"),
    dashboard: dashboard === undefined ? undefined : { url: dashboard, fd: options.dashboardFd },
    // The descriptors are inherited listening sockets. `joinsFront` means that other masters already serve the front.
    ...omitUndefined({ frontFd, joinsFront, apiFd }),
  };
}

export function memberConfig(
  options: Pick<StartOptions, "cluster" | "forceNewCluster" | "start" | "compactsNearQuota">,
  spec: MasterSpec,
  identity: Identity,
): MemberConfig {
  return {
    ...options.cluster.store,
    name: spec.name,
    id: identity.id,
    clusterId: identity.clusterId,
    initialMembers: identity.isInitialMember ? identity.members : [],
    // The seeds are the peers to contact until the Raft log provides the member list.
    seeds: identity.members,
    clientUrls: spec.advertiseClientUrls,
    peerListenUrls: spec.peerUrls,
    advertisePeerUrls: spec.advertisePeerUrls,
    forceNewCluster: options.forceNewCluster ?? false,
    compactsNearQuota: options.compactsNearQuota ?? false,
    // Under `trimast serve` the seeds' IDs are unknown, so a member without data waits for its peers to dial it.
    waitsForPeers: getServiceCommand(options.start) === "serve",
    // If the master runs as a service, it follows a peer that has moved to a new address: once the peer connects from that address, the
    // member dials it there, even before the Raft log records the change.
    followsMoves: options.start.kind === "service",
  };
}

interface RequestMetricsOptions {
  readonly metrics: Metrics;
  readonly log: Log;
  readonly slowMs: number | undefined;
}
function withRequestMetrics(methods: readonly RpcMethod[], { metrics, log, slowMs }: RequestMetricsOptions) {
  const slow = slowMs === undefined ? undefined : createSlowRequestLogger(methods, { slowMs, log });
  const observe = (path: string, code: number, tookMs?: number): void => {
    metrics.handled(path, code, tookMs);
    if (tookMs !== undefined) slow?.(path, tookMs);
  };
  return { methods, observe };
}

function newSha256(): { update(bytes: Bytes): void; digest(): Bytes } {
  const hash = createHash("sha256");
  return { update: (bytes) => void hash.update(bytes), digest: () => hash.digest() };
}

async function createPeerNetwork(options: WireNetOptions): Promise<Net> {
  if (process.env["TRIMAST_PEER_NET"] !== "grpc-js") return wireNet(options);
  // The grpc-js transport has no TLS, so it would send plain text to an https address.
  if (options.security !== undefined) throw new Error("TRIMAST_PEER_NET=grpc-js: peer TLS requires the default transport");
  return grpcNet(options.limits, options.admit, options.calls && { paths: [MEMBER_LIST_PATH, PEER_STATUS_PATH], answer: options.calls });
}
