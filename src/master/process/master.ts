import { requireStoreFolder, throwIfRestoreUnfinished } from "../../cluster/directory/index.ts";
import { lockStoreFolder } from "../../cluster/lock/index.ts";
import { waitForEphemeralPorts } from "../../cluster/processes/index.ts";
import type { MasterSpec } from "../../cluster/settings/index.ts";
import { Disposers, type Host, startOrUnwind } from "../../lib/host/index.ts";
import { createNodeDisk } from "../../lib/host/node/index.ts";
import { logExceededLimits } from "../../lib/wire/socket/index.ts";
import { MemberApi } from "../../store/etcd/member/index.ts";
import { type ClientPort, etcdMethods } from "../../store/etcd/rpc/index.ts";
import type { BackupScheduler } from "../backups/index.ts";
import { MasterFaults } from "../faults/index.ts";
import { checkVip, type VipAssignment, VipManager, type VipManagerOptions } from "../held-front/index.ts";
import { MACHINE_LIMITS } from "../machine/index.ts";
import { type AdminCalls, type AdminDependencies, createAdminCalls } from "./admin-calls.ts";
import type { ApiThread } from "./api/api-thread-host.ts";
import { createBackupScheduler } from "./backup-setup.ts";
import { serveContainerHealth } from "./container-health.ts";
import { statusOf, type WatchedMember } from "./control.ts";
import { Departure, type DepartureParts } from "./departure.ts";
import { startKeyMaintenance } from "./key-maintenance.ts";
import { startApiThreadIfNeeded } from "./master-api-thread.ts";
import { openMember, prepareMember } from "./master-member.ts";
import type { MasterOptions, RunningMaster, StartOptions } from "./master-options.ts";
import { serveClients } from "./master-ports.ts";
import { Metrics } from "./metrics.ts";
import { PeerProber } from "./peer-prober.ts";
import { findShutdownDelayMs } from "./shutdown-delay.ts";
import { getServiceCommand, toLaunchMode } from "./start/launch-mode.ts";
import { PredecessorNotifier } from "./start/predecessor-notifier.ts";
import { capRequestSize, checkPublishLimits, publishWhenPossible } from "./start/publish.ts";

// A master is one control-plane process: a Raft store member with its etcd client ports and, optionally, a Kubernetes API
// server on a worker thread. This module starts a master and wires its components together. A `StartGuard` first verifies
// that the data directory belongs to this cluster and is safe to start from.
//
// The "front" is the Kubernetes API address that all masters share. With the setting `holdFront`, it is a virtual IP (VIP),
// which one master at a time assigns to its machine.
//
// `MasterFaults` holds the faults that can be injected into a master for testing: `brake` slows down or hangs its storage,
// `clockOffsetMs` shifts its clock, and `clients` has the injectors that disturb requests to the Kubernetes API and to the store.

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
  return startOrUnwind(async (disposers) => {
    // The thread only loads its code until the store is open, so it need not wait for the lock.
    const thread = disposers.use(startApiThreadIfNeeded(options, spec));
    faults.clients.api = thread?.injector;
    const disk = options.faults.brake.disk(await createNodeDisk(storeFolder));
    const lock = await lockStoreFolder(storeFolder);
    disposers.defer(() => lock.release());
    // A restore may have begun between the first check and the lock.
    throwIfRestoreUnfinished(options.dataDir);
    disposers.use(logExceededLimits(options.log));
    options.locked?.();
    await waitForEphemeralPorts([spec]);
    return serveMaster(options, spec, { disk, disposers, thread, vip });
  });
}

interface StartResources {
  readonly disk: Host["disk"];
  readonly disposers: Disposers;
  readonly thread: ApiThread | undefined;
  readonly vip: VipAssignment | undefined;
}

/** Returns undefined if this master has no API server or the cluster uses no virtual IP. */
function createVipManager(
  { thread, vip }: StartResources,
  oldMasterNotifier: PredecessorNotifier,
  managerOptions: Omit<VipManagerOptions, "assignment" | "listeningFd" | "mayBeUsedByOtherCluster">,
): VipManager | undefined {
  // This master must not take the virtual IP while a cluster that this one has replaced may still be using it.
  const mayBeUsedByOtherCluster = (): boolean => oldMasterNotifier.mustYieldVirtualIp;
  return (
    vip && thread && new VipManager({ ...managerOptions, assignment: vip, mayBeUsedByOtherCluster, listeningFd: () => thread.frontFd() })
  );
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
  const oldMasterNotifier = new PredecessorNotifier(startContext, member, guard);
  await options.inspect?.(member);
  // As with etcd's initial corruption check, compare this member's data with that of its peers.
  if (options.cluster.store.initialCorruptCheck && member.state.appliedIndex > 0) await member.compareData();
  const storeApi = new MemberApi(member);
  // The master's own components and health checks use this instance. It also works on a learner, and ignores the configured limit on learners.
  const internalStoreApi = new MemberApi(member, { learnersMax: MACHINE_LIMITS.MASTERS_MAX });
  const backups = createBackupScheduler(options, { member, api: storeApi, metrics, host });
  const vipManager = createVipManager(resources, oldMasterNotifier, { member, store: storeApi, host, electionMs: config.electionMs });
  const findDelayMs = () => findShutdownDelayMs(cluster, spec, thread?.frontFd() !== undefined);
  const departure = createDeparture({ member, clientPorts, thread, findDelayMs }, { vipManager, backups }, disposers);
  disposers.use(faults.clients.store);
  // Clear any injected disk fault first, because a hung disk would block the shutdown.
  disposers.defer(() => faults.setDisk(undefined));
  const components = { name: spec.name, member, metrics, backups, faults, departure, service: getServiceCommand(options.start) };
  // `trimast status` reports on these components. The field `guard` supplies the masters of a conflicting cluster (it is not the
  // `StartGuard`), `front` supplies the state of the virtual IP, and `links` supplies the state of the connections to peers.
  const wait = { isWaiting: false };
  const links = disposers.use(new PeerProber(member));
  const watched = { ...components, guard: oldMasterNotifier, front: vipManager, links, isWaiting: () => wait.isWaiting };
  const admin = createAdmin(options, watched, { storeApi, departure, backups, clientPorts });
  options.opened?.({ member, faults, links, adminRoutes: admin.routes });
  void oldMasterNotifier.runUntilStopped();
  await guard.waitUntilSafeToServe();
  const published = publishWhenPossible(member, spec);
  // A joining member has an empty store, and must not serve yet. It publishes its name and client URLs through Raft, so
  // it has caught up once it has applied that entry.
  wait.isWaiting = member.state.appliedIndex === 0;
  if (wait.isWaiting) await Promise.all([options.waiting?.(member), published]);
  await options.beforeServing?.(member, storeApi);
  const probed = { member, api: internalStoreApi, metrics, departure };
  await serveClients(
    { cluster, spec, security, admit: localUserFilter, clientPorts, probed },
    { ...components, storeApi, admin: admin.methods },
  );
  const storeServices = { member, methods: etcdMethods(internalStoreApi), nowMs: () => host.clock.monotonicMs() };
  const kubeApi = await thread?.startServer(storeServices, options.mayServe);
  disposers.use(await serveContainerHealth(probed, kubeApi?.ready));
  const maintained = { thread, cluster, member, api: internalStoreApi, security, backups, host };
  if (launchMode.clusterDir !== undefined) startKeyMaintenance({ ...maintained, dataDir: launchMode.clusterDir }, disposers);
  backups?.start();
  if (kubeApi !== undefined) vipManager?.start(kubeApi.ready);
  // A removed member can complete no write, so its clients must move at once. An error is reported by the stop that follows.
  member.onRemoved(() => void departure.leave().catch(() => {}));
  wait.isWaiting = false;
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

function createAdmin(
  options: StartOptions,
  watched: Omit<WatchedMember, "lacksSharedSocket">,
  {
    storeApi,
    departure,
    backups,
    clientPorts,
  }: Pick<AdminDependencies, "departure" | "backups" | "clientPorts"> & { readonly storeApi: MemberApi },
): AdminCalls {
  const servesApi = options.cluster.masters.some(({ name, apiUrl }) => name === options.name && apiUrl !== undefined);
  return createAdminCalls(watched.member, storeApi, {
    status: () => statusOf({ ...watched, servesApi, lacksSharedSocket: options.isWithoutSharedSocket }),
    // Only a service can be restarted remotely, because its service manager starts it again after it exits.
    restart: watched.service === undefined ? undefined : options.restart,
    checkNextStart: options.checkNextStart,
    clientPorts,
    departure,
    backups,
  });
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
