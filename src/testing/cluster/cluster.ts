import { readdirSync, statSync } from "node:fs";
import { extname, join } from "node:path";
import { temporaryPki } from "../../cluster/pki/index.ts";
import { LOOPS } from "../../cluster/settings/index.ts";
import { Injector } from "../../faults/injector/index.ts";
import type { HollowNodeAction, InMemoryVerb } from "../../faults/table/index.ts";
import { type LoopbackUser, loopbackTransport, loopbackUser, RestClient, type Transport } from "../../kube/client/index.ts";
import { findRelease, isNodeVictim, type KubernetesRelease, LATEST_RELEASE } from "../../kube/meta/index.ts";
import { type Disposers, startOrUnwind } from "../../lib/host/index.ts";
import { requireRealTimers } from "../../lib/host/node/index.ts";
import { readText } from "../../lib/host/text/index.ts";
import type { EtcdApi } from "../../store/etcd/api/index.ts";
import { checkedApi, type KvApi, Lifetime } from "../../store/etcd/checked/index.ts";
import { createNamespace, Session, StoreClosed } from "../../store/kv/index.ts";
import { asRoot } from "./as-root.ts";
import { AwaitedPods } from "./awaited-pods.ts";
import { reportClients } from "./clients.ts";
import { setFault } from "./faults.ts";
import { resolveSourceSnapshot } from "./from-backup.ts";
import { KillableClock } from "./killable-clock.ts";
import { Masters } from "./masters.ts";
import { dialNodes, type RunningNodes, startNodes } from "./nodes.ts";
import { checkOptions, refuseName } from "./options.ts";
import { Ports } from "./ports.ts";
import { createApiProxy, createStoreProxy, routeToServing } from "./proxies.ts";
import { recordStore } from "./recording.ts";
import type { ClusterSnapshot } from "./snapshot.ts";
import { SteadyClock } from "./steady-clock.ts";
import type { ClusterOptions, FailoverCluster, FailoverOptions, TestCluster } from "./types.ts";
import { realWaiting, waitingMethods } from "./waiting.ts";
import { realWorld, toMilliseconds, type World } from "./world.ts";

// Assembles the in-process cluster that `startCluster` returns to tests. It consists of masters (control-plane instances)
// with in-memory stores, optional simulated nodes, and a fault injector.
//
// The cluster runs in a `World`, which supplies its clock and randomness. These are either real or simulated. A simulated
// clock does not advance by itself, so every promise that the test awaits is wrapped in `advanceTimeUntilSettled`.

const ADMIN = loopbackUser("kubernetes-admin", ["system:masters"]);
/** The simulated ("hollow") nodes have their own user, so that faults aimed at the test's admin client do not affect them. */
const NODES_USER = loopbackUser("system:hollow-nodes", ["system:masters"]);
/** TLS checks certificates against the machine's time, and the API against a `Date` that the test may have faked. Both must pass. */
const ALWAYS_VALID = { notBefore: new Date(0), days: 73_000 };

/** A started cluster, with the internals that the caller needs to add the remaining methods of `TestCluster`. */
export interface StartedCluster {
  readonly cluster: Omit<FailoverCluster, "clone" | "until" | "eventually" | typeof Symbol.asyncDispose>;
  /** Unlike `cluster.etcd`, this neither validates arguments nor catches the errors of a watch's callbacks. */
  readonly store: EtcdApi;
  readonly masters: Masters;
  readonly injector: Injector;
  /** Takes a snapshot of the store, from which a clone can start. */
  takeSnapshot(): Promise<ClusterSnapshot>;
}

const hasPerMasterAddresses = ({ addresses }: Partial<FailoverOptions>, sourceSnapshot: ClusterSnapshot | undefined): boolean =>
  addresses === "per-master" || sourceSnapshot?.isPerMaster === true;

/** Starts a cluster that runs on the system clock. A clone passes the `pki` (CA and certificates) and a snapshot of its original. */
export async function startInRealTime(
  options: ClusterOptions,
  pki = temporaryPki(ALWAYS_VALID),
  original?: ClusterSnapshot,
): Promise<TestCluster> {
  checkOptions(options);
  requireRealTimers(setImmediate, setTimeout);
  const sourceSnapshot = await resolveSourceSnapshot(options, original);
  const world = realWorld(pki);
  const { cluster, takeSnapshot } = await startOrUnwind((disposers) => {
    // An election after a stall of this process would make `kill("leader")` miss the address that the test took for the leader's.
    const clock = hasPerMasterAddresses(options, sourceSnapshot) ? disposers.use(new SteadyClock(world.clock)) : world.clock;
    return startComponents({ ...world, clock }, options, sourceSnapshot, disposers);
  });
  return {
    ...cluster,
    ...waitingMethods(realWaiting(world.clock)),
    clone: async (cloneOptions = {}) => startInRealTime(cloneOptions, pki, await takeSnapshot()),
    [Symbol.asyncDispose]: cluster.stop,
  };
}

/**
 * Starts a cluster with the given clock and randomness. If a step fails, `startOrUnwind` stops the components that
 * are already running.
 */
export const startInWorld = (world: World, options: ClusterOptions, sourceSnapshot: ClusterSnapshot | undefined): Promise<StartedCluster> =>
  startOrUnwind((disposers) => startComponents(world, options, sourceSnapshot, disposers));

async function startComponents(
  world: World,
  options: Partial<FailoverOptions>,
  sourceSnapshot: ClusterSnapshot | undefined,
  disposers: Disposers,
): Promise<StartedCluster> {
  const { clock, advanceTimeUntilSettled } = world;
  const manifests = readManifests(options.apply ?? []);
  const injector = new Injector(clock);
  let nodes: RunningNodes | undefined;
  // The `loops` option selects the control loops to run: the built-in controllers and the scheduler. `true` selects all.
  const loops = options.loops === true ? LOOPS : options.loops || [];
  const inherited = resolveInherited(options, sourceSnapshot);
  const masters = await Masters.start(resolveMasterCount(options, sourceSnapshot), sourceSnapshot?.store, {
    world,
    loops,
    ...inherited,
    injector,
    // The API server uses this to connect to the nodes, which are started later.
    dial: dialNodes(() => nodes, world.dial),
  });
  // Both proxies forward each call to the master that currently serves the clients.
  const apiProxy = createApiProxy(masters);
  const storeProxy = createStoreProxy(routeToServing(masters), world);
  const store = world.bypassesStoreAuth ? asRoot(storeProxy) : storeProxy;
  const isPerMaster = hasPerMasterAddresses(options, sourceSnapshot);
  const awaitedPods = new AwaitedPods();
  // `Ports` opens loopback listeners on demand, for clients outside this process.
  const ports = new Ports({ world, masters, injector, awaitedPods, handle: apiProxy, isPerMaster });
  const createClient = (transport: Transport, clientClock = clock): RestClient =>
    new RestClient({ transport, clock: clientClock, random: world.random.fork("client"), userAgent: "trimast-testing" });
  const createClientAs = (identity: LoopbackUser): RestClient =>
    createClient(withTimeAdvance(loopbackTransport({ handle: apiProxy, identity }), world));
  const client = createClientAs(ADMIN);
  // The nodes get a clock of their own, so that stopping the cluster cancels all their timers.
  const nodesClock = new KillableClock(clock);
  let stopping: Promise<void> | undefined;
  disposers.defer(() => nodesClock.kill());
  disposers.defer(async () => {
    const nodesStopped = nodes?.stop();
    await ports.close();
    // Stop both concurrently: without a quorum, the nodes' requests end only when the masters stop.
    await Promise.all([nodesStopped, masters.stop()]);
  });
  disposers.use(injector);
  const nodesClient = createClient(loopbackTransport({ handle: apiProxy, identity: NODES_USER }), nodesClock);
  nodes = await startOrUnwind((nodeDisposers) =>
    startNodes({ ...options, awaitedPods }, { ...world, clock: nodesClock }, nodesClient, nodeDisposers),
  );
  for (const { file, text } of manifests) await client.apply(text).catch((error: Error) => Promise.reject(prefixWithFile(error, file)));
  const session = new Session({ api: store, clock, random: world.random.fork("kv"), whileWaiting: advanceTimeUntilSettled });
  disposers.defer(() => session.abortAll(new StoreClosed()));
  const kv = createNamespace(session);
  const cluster: StartedCluster["cluster"] = {
    client,
    as: (user, groups) => createClientAs(loopbackUser(user, groups)),
    etcd: withCheckedArguments(store),
    kv,
    https: (credentials) => ports.https(credentials),
    kubeconfigFile: (credentials) => ports.kubeconfigFile(credentials),
    grpc: (credentials) => ports.grpc(credentials),
    env: (credentials) => ports.env(credentials),
    ...faultMethods(world, { masters, nodes }, injector, ports),
    // Writes the history that the store still retains to a file.
    record: (file) => advanceTimeUntilSettled(recordStore(store, clock, file)),
    stop: async (...names: readonly unknown[]) => {
      refuseName(names);
      stopping ??= advanceTimeUntilSettled(disposers.dispose());
      return stopping;
    },
  };
  return {
    cluster,
    store,
    masters,
    injector,
    takeSnapshot: () => advanceTimeUntilSettled(captureSnapshot(masters, { isPerMaster, ...inherited })),
  };
}

/** Accepts the same arguments as `trimast/kv`. The lifetime never ends, because the proxy fails the calls of a master that stops. */
const withCheckedArguments = (store: EtcdApi): KvApi => ({
  ...checkedApi(store, new Lifetime()),
  openKeepAlive: (context, onEnd) => store.openKeepAlive?.(context, onEnd),
});

const faultMethods = (
  { advanceTimeUntilSettled }: World,
  { masters, nodes }: { readonly masters: Masters; readonly nodes: RunningNodes | undefined },
  injector: Injector,
  ports: Ports,
) => {
  const aim = async <T>(target: string, act: (nameOrRole: string) => T | Promise<T>): Promise<T> => {
    const nameOrRole = ports.used.resolve(target, masters.serving?.name);
    return masters.afterElection(nameOrRole, () => act(nameOrRole));
  };
  const onNodes = async (victim: string, action: HollowNodeAction, forMs?: number): Promise<string> => {
    if (nodes === undefined) throw new Error(`${victim} names no node: this cluster has none, see the option nodes`);
    nodes.act(victim, action, forMs);
    return victim;
  };
  const cut: FailoverCluster["cut"] = async (target, duration) => {
    const forMs = duration === undefined ? undefined : toMilliseconds(duration);
    return isNodeVictim(target) ? onNodes(target, "cut", forMs) : aim(target, (nameOrRole) => masters.partition(nameOrRole, forMs));
  };
  const harm = (verb: "kill" | "pause") => async (target: string) =>
    isNodeVictim(target) ? onNodes(target, verb) : aim(target, (nameOrRole) => advanceTimeUntilSettled(masters[verb](nameOrRole)));
  return {
    leader: () => masters.leader?.name,
    raft: () => masters.reportRaft(),
    kill: harm("kill"),
    start: async (name) => void (await (isNodeVictim(name) ? onNodes(name, "start") : advanceTimeUntilSettled(masters.restart(name)))),
    serving: () => masters.serving?.name,
    pause: harm("pause"),
    resume: async (name) => void (await (isNodeVictim(name) ? onNodes(name, "resume") : advanceTimeUntilSettled(masters.resume(name)))),
    cut,
    partition: cut,
    fault: (options) => advanceTimeUntilSettled(setFault(options, injector, masters, ports)),
    heal: () => {
      injector.heal();
      nodes?.act(undefined, "heal");
      return advanceTimeUntilSettled(masters.heal());
    },
    // The report is labeled with the name of the master that currently serves the clients.
    clients: () => reportClients(injector, masters.serving?.name ?? ""),
  } satisfies Partial<FailoverCluster> & Pick<FailoverCluster, InMemoryVerb>;
};

async function captureSnapshot(masters: Masters, settings: Omit<ClusterSnapshot, "store" | "masters">): Promise<ClusterSnapshot> {
  const source = masters.leader ?? masters.serving;
  if (source === undefined) throw new Error("no master is running");
  const storeCopy = await source.store.copyStore();
  return { store: storeCopy, masters: masters.count, ...settings };
}

/** Returns the settings that a clone takes from its original. */
const resolveInherited = (options: ClusterOptions, sourceSnapshot: ClusterSnapshot | undefined) => ({
  release: resolveRelease(options, sourceSnapshot),
  isFromBackup: sourceSnapshot?.isFromBackup === true,
  earlySuspicion: options.earlySuspicion ?? sourceSnapshot?.earlySuspicion ?? false,
});

function resolveRelease({ kubernetes }: ClusterOptions, sourceSnapshot: ClusterSnapshot | undefined): KubernetesRelease {
  if (sourceSnapshot !== undefined && kubernetes !== undefined && kubernetes !== sourceSnapshot.release.name)
    throw new RangeError(`a clone must serve Kubernetes ${sourceSnapshot.release.name}, as its original does`);
  return sourceSnapshot?.release ?? findRelease(kubernetes ?? "") ?? LATEST_RELEASE;
}

function resolveMasterCount({ masters }: ClusterOptions, sourceSnapshot: ClusterSnapshot | undefined): number {
  if (sourceSnapshot !== undefined && masters !== undefined && masters !== sourceSnapshot.masters)
    throw new RangeError(`a clone must have the ${sourceSnapshot.masters} masters of its original`);
  return sourceSnapshot?.masters ?? masters ?? 1;
}

/** Wraps a transport so that simulated time advances while the test waits for a response. */
const withTimeAdvance = (transport: Transport, { advanceTimeUntilSettled }: World): Transport => ({
  ...transport,
  close: () => transport.close(),
  request: (request) => advanceTimeUntilSettled(transport.request(request)),
});

const EXTENSIONS = [".yaml", ".yml", ".json"];
/**
 * Like `kubectl apply -f`, reads a directory's files in name order and skips subdirectories. Kustomizations are skipped:
 * they are not API objects.
 */
function readManifests(paths: readonly string[]): readonly { readonly file: string; readonly text: string }[] {
  const listManifestFiles = (path: string): readonly string[] => {
    if (!statSync(path).isDirectory()) return [path];
    const names = readdirSync(path).filter((name) => EXTENSIONS.includes(extname(name)) && !name.startsWith("kustomiz"));
    if (names.length === 0) throw new Error(`apply: ${path} has no manifests; subfolders are not read`);
    return names.sort().map((name) => join(path, name));
  };
  return paths.flatMap(listManifestFiles).map((file) => ({ file, text: readText(file) }));
}

function prefixWithFile(error: Error, file: string): Error {
  error.message = `${file}: ${error.message}`;
  return error;
}
