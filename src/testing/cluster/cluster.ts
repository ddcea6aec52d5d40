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
import { viewOfClients } from "./clients.js";
import { setFault } from "./faults.js";
import { apiFront, storeFront } from "./front.js";
import { Masters } from "./masters.js";
import { MortalClock } from "./mortal-clock.js";
import { dialNodes, type RunningNodes, startNodes } from "./nodes.js";
import { checkOptions } from "./options.js";
import { Ports } from "./ports.js";
import { recordStore } from "./recording.js";
import type { ClusterOptions, TestCluster } from "./types.js";
import { realWaiting, waitingMethods } from "./waiting.js";
import { millisecondsOf, realWorld, type World } from "./world.js";

const ADMIN = loopbackUser("kubernetes-admin", ["system:masters"]);
/** The nodes have their own user, so that a fault aimed at the test's client, the administrator, does not hit them. */
const NODES = loopbackUser("system:hollow-nodes", ["system:masters"]);

/** The initial state of a clone. The member list is part of the store. */
export interface Image {
  readonly store: MemoryStore;
  readonly masters: number;
}
/** A cluster, and what its maker may need besides. */
export interface Started {
  readonly cluster: Omit<TestCluster, "clone" | "until" | "eventually" | typeof Symbol.asyncDispose>;
  readonly masters: Masters;
  readonly injector: Injector;
  image(): Promise<Image>;
}

/** In the machine's time. */
export async function startReal(options: ClusterOptions, keys = temporaryPki(), from?: Image): Promise<TestCluster> {
  checkOptions(options);
  const world = realWorld(keys);
  const { cluster, image } = await startIn(world, options, from);
  return {
    ...cluster,
    ...waitingMethods(realWaiting(world.clock)),
    clone: async (more = {}) => startReal(more, keys, await image()),
    [Symbol.asyncDispose]: cluster.stop,
  };
}

export const startIn = (world: World, options: ClusterOptions, from: Image | undefined): Promise<Started> =>
  startOrUnwind((disposers) => assemble(world, options, from, disposers));

async function assemble(world: World, options: ClusterOptions, from: Image | undefined, disposers: Disposers): Promise<Started> {
  const { clock, during } = world;
  const manifests = readManifests(options.apply ?? []);
  const injector = new Injector(clock);
  let nodes: RunningNodes | undefined;
  const loops = options.loops === true ? LOOPS : options.loops || [];
  const masters = await Masters.start(mastersOf(options, from), from?.store, {
    world,
    loops,
    injector,
    dial: dialNodes(() => nodes, world.dial),
  });
  const [handle, etcd] = [apiFront(masters), storeFront(masters, world)];
  const ports = new Ports({ world, masters, injector, handle, etcd });
  const clientOf = (transport: Transport, own = clock): RestClient =>
    new RestClient({ transport, clock: own, userAgent: "trimast-testing" });
  const as = (identity: LoopbackUser): RestClient => clientOf(awaited(loopbackTransport({ handle, identity }), world));
  const client = as(ADMIN);
  const nodesClock = new MortalClock(clock);
  let stopping: Promise<void> | undefined;
  disposers.defer(() => nodesClock.die());
  disposers.defer(async () => {
    const nodesStopped = nodes?.stop();
    await ports.close();
    // Stop both concurrently: without a quorum, the nodes' requests end only when the masters stop.
    await Promise.all([nodesStopped, masters.stop()]);
  });
  disposers.use(injector);
  const nodesClient = clientOf(loopbackTransport({ handle, identity: NODES }), nodesClock);
  nodes = await startOrUnwind((own) => startNodes(options, { ...world, clock: nodesClock }, nodesClient, own));
  for (const { file, text } of manifests) await client.apply(text).catch((error: Error) => Promise.reject(withFile(error, file)));
  const cluster: Started["cluster"] = {
    client,
    as: (user, groups) => as(loopbackUser(user, groups)),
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
  return { cluster, masters, injector, image: () => during(imageOf(masters)) };
}

const faultMethods = ({ during }: World, masters: Masters, injector: Injector, ports: Ports) =>
  ({
    leader: () => masters.leader?.name,
    kill: (who) => during(masters.kill(who)),
    start: (name) => during(masters.restart(name)),
    partition: async (who, lasts) => masters.partition(who, lasts === undefined ? undefined : millisecondsOf(lasts)),
    fault: (options) => during(setFault(options, injector, masters, ports)),
    heal: () => {
      injector.heal();
      return during(masters.heal());
    },
    clients: () => viewOfClients(injector, masters.serving?.name ?? ""),
  }) satisfies Partial<TestCluster>;

async function imageOf(masters: Masters): Promise<Image> {
  const source = masters.leader ?? masters.serving;
  if (source === undefined) throw new Error("no master is running");
  return { store: await source.store.image(), masters: masters.count };
}

function mastersOf({ masters }: ClusterOptions, from: Image | undefined): number {
  if (from !== undefined && masters !== undefined && masters !== from.masters)
    throw new RangeError(`a clone has the ${from.masters} masters of its original`);
  return from?.masters ?? masters ?? 1;
}

/** While the test waits for an answer, time passes as far as the answer needs it. */
const awaited = (transport: Transport, { during }: World): Transport => ({
  ...transport,
  close: () => transport.close(),
  request: (request) => during(transport.request(request)),
});

const EXTENSIONS = [".yaml", ".yml", ".json"];
/** Like `kubectl apply -f`, reads a folder's files in name order and skips subfolders. Kustomizations are skipped: they are not API objects. */
function readManifests(paths: readonly string[]): readonly { readonly file: string; readonly text: string }[] {
  const filesOf = (path: string): readonly string[] => {
    if (!statSync(path).isDirectory()) return [path];
    const names = readdirSync(path).filter((name) => EXTENSIONS.includes(extname(name)) && !name.startsWith("kustomiz"));
    if (names.length === 0) throw new Error(`apply: ${path} has no manifests; subfolders are not read`);
    return names.sort().map((name) => join(path, name));
  };
  return paths.flatMap(filesOf).map((file) => ({ file, text: readText(file) }));
}

function withFile(error: Error, file: string): Error {
  error.message = `${file}: ${error.message}`;
  return error;
}
