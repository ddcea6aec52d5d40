import { readdirSync, statSync } from "node:fs";
import { extname, join } from "node:path";
import { temporaryPki } from "../../cluster/pki/index.js";
import { LOOPS } from "../../cluster/settings/index.js";
import { Injector } from "../../faults/injector/index.js";
import { type LoopbackUser, loopbackTransport, loopbackUser, RestClient, type Transport } from "../../kube/client/index.js";
import { type Disposers, startOrUnwind } from "../../lib/host/index.js";
import { readText } from "../../lib/host/text/index.js";
import type { MemoryStore } from "../../store/backend/index.js";
import { asRoot } from "./as-root.js";
import { reportClients } from "./clients.js";
import { setFault } from "./faults.js";
import { KillableClock } from "./killable-clock.js";
import { Masters } from "./masters.js";
import { dialNodes, type RunningNodes, startNodes } from "./nodes.js";
import { checkOptions } from "./options.js";
import { Ports } from "./ports.js";
import { createApiProxy, createStoreProxy } from "./proxies.js";
import { recordStore } from "./recording.js";
import type { ClusterOptions, TestCluster } from "./types.js";
import { realWaiting, waitingMethods } from "./waiting.js";
import { realWorld, toMilliseconds, type World } from "./world.js";

// Assembles the in-process cluster that `startCluster` returns to tests: masters with in-memory stores, optional
// simulated nodes, and a fault injector. `world` supplies the clock and the randomness, which are either real or
// simulated. Its `during(promise)` advances simulated time until the promise settles.

const ADMIN = loopbackUser("kubernetes-admin", ["system:masters"]);
/** The nodes have their own user, so that a fault targeting the test's client, the administrator, does not hit them. */
const NODES_USER = loopbackUser("system:hollow-nodes", ["system:masters"]);

/** The state from which a clone starts. The store includes its member list, so the clone needs the same number of masters. */
export interface ClusterSnapshot {
  readonly store: MemoryStore;
  readonly masters: number;
}
/** A started cluster, with the internals that its creator may need. */
export interface StartedCluster {
  readonly cluster: Omit<TestCluster, "clone" | "until" | "eventually" | typeof Symbol.asyncDispose>;
  readonly masters: Masters;
  readonly injector: Injector;
  /** Takes a snapshot of the store, from which a clone can start. */
  image(): Promise<ClusterSnapshot>;
}

/** Starts a cluster that runs on the system clock. */
export async function startInRealTime(
  options: ClusterOptions,
  keys = temporaryPki(),
  sourceSnapshot?: ClusterSnapshot,
): Promise<TestCluster> {
  checkOptions(options);
  const world = realWorld(keys);
  const { cluster, image } = await startInWorld(world, options, sourceSnapshot);
  return {
    ...cluster,
    ...waitingMethods(realWaiting(world.clock)),
    clone: async (cloneOptions = {}) => startInRealTime(cloneOptions, keys, await image()),
    [Symbol.asyncDispose]: cluster.stop,
  };
}

/**
 * Starts a cluster with the given clock and randomness. If the start fails, everything that was started is stopped
 * again.
 */
export const startInWorld = (world: World, options: ClusterOptions, sourceSnapshot: ClusterSnapshot | undefined): Promise<StartedCluster> =>
  startOrUnwind((disposers) => assemble(world, options, sourceSnapshot, disposers));

async function assemble(
  world: World,
  options: ClusterOptions,
  sourceSnapshot: ClusterSnapshot | undefined,
  disposers: Disposers,
): Promise<StartedCluster> {
  const { clock, during } = world;
  const manifests = readManifests(options.apply ?? []);
  const injector = new Injector(clock);
  let nodes: RunningNodes | undefined;
  // "Loops" are the built-in controllers and the scheduler.
  const loops = options.loops === true ? LOOPS : options.loops || [];
  const masters = await Masters.start(resolveMasterCount(options, sourceSnapshot), sourceSnapshot?.store, {
    world,
    loops,
    injector,
    dial: dialNodes(() => nodes, world.dial),
  });
  const [handle, etcd] = [createApiProxy(masters), createStoreProxy(masters, world)];
  const ports = new Ports({ world, masters, injector, handle, etcd });
  const createClient = (transport: Transport, clientClock = clock): RestClient =>
    new RestClient({ transport, clock: clientClock, userAgent: "trimast-testing" });
  const as = (identity: LoopbackUser): RestClient => createClient(withTimeAdvance(loopbackTransport({ handle, identity }), world));
  const client = as(ADMIN);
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
  const nodesClient = createClient(loopbackTransport({ handle, identity: NODES_USER }), nodesClock);
  nodes = await startOrUnwind((nodeDisposers) => startNodes(options, { ...world, clock: nodesClock }, nodesClient, nodeDisposers));
  for (const { file, text } of manifests) await client.apply(text).catch((error: Error) => Promise.reject(prefixWithFile(error, file)));
  const cluster: StartedCluster["cluster"] = {
    client,
    as: (user, groups) => as(loopbackUser(user, groups)),
    // With `ownsStore`, this client keeps its access even if another client enables etcd's authentication.
    etcd: world.ownsStore ? asRoot(etcd) : etcd,
    https: (credentials) => ports.https(credentials),
    grpc: (credentials) => ports.grpc(credentials),
    env: (credentials) => ports.env(credentials),
    ...faultMethods(world, masters, injector, ports),
    record: (file) => during(recordStore(cluster.etcd, clock, file)),
    stop: () => {
      stopping ??= during(disposers.dispose());
      return stopping;
    },
  };
  return { cluster, masters, injector, image: () => during(captureSnapshot(masters)) };
}

const faultMethods = ({ during }: World, masters: Masters, injector: Injector, ports: Ports) =>
  ({
    leader: () => masters.leader?.name,
    kill: (nameOrRole) => during(masters.kill(nameOrRole)),
    start: (name) => during(masters.restart(name)),
    partition: async (nameOrRole, duration) => masters.partition(nameOrRole, duration === undefined ? undefined : toMilliseconds(duration)),
    fault: (options) => during(setFault(options, injector, masters, ports)),
    heal: () => {
      injector.heal();
      return during(masters.heal());
    },
    clients: () => reportClients(injector, masters.serving?.name ?? ""),
  }) satisfies Partial<TestCluster>;

async function captureSnapshot(masters: Masters): Promise<ClusterSnapshot> {
  const source = masters.leader ?? masters.serving;
  if (source === undefined) throw new Error("no master is running");
  return { store: await source.store.image(), masters: masters.count };
}

function resolveMasterCount({ masters }: ClusterOptions, sourceSnapshot: ClusterSnapshot | undefined): number {
  if (sourceSnapshot !== undefined && masters !== undefined && masters !== sourceSnapshot.masters)
    throw new RangeError(`a clone must have the ${sourceSnapshot.masters} masters of its original`);
  return sourceSnapshot?.masters ?? masters ?? 1;
}

/** Wraps a transport so that virtual time advances while the test waits for a response. */
const withTimeAdvance = (transport: Transport, { during }: World): Transport => ({
  ...transport,
  close: () => transport.close(),
  request: (request) => during(transport.request(request)),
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
