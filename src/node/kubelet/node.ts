import { mkdir } from "node:fs/promises";
import { homedir } from "node:os";
import { type Node, type Pod, RESOURCES, type Service } from "../../kube/api/index.ts";
import { CoreEventRecorder, type EventRecorder, InformerFactory, pickContext, type RestClient } from "../../kube/client/index.ts";
import type { Family, Random } from "../../lib/base/index.ts";
import { cgroups } from "../../lib/host/cgroups/index.ts";
import type { Clock, Log, Timer } from "../../lib/host/index.ts";
import { pause } from "../../lib/host/index.ts";
import type { CriApi } from "../cri/api/index.ts";
import { DriverVolumes } from "../csi/index.ts";
import { NodeDevices, PodResourcesServer, removeUsualFolders } from "../devices/index.ts";
import { ClaimDevices } from "../dra/index.ts";
import type { Access } from "./access/types.ts";
import { type AgentOptions, capacityOf, type Machine, NodeAgent, readMachine } from "./agent/index.ts";
import { createNodeCertificates } from "./certificates/index.ts";
import { volumeFolder } from "./claims/index.ts";
import { type ClusterDns, isCritical } from "./config/index.ts";
import { nodeDocuments } from "./documents.ts";
import { ImageCollector, NodeGuard } from "./eviction/index.ts";
import { type LogChoices, LogFolders } from "./log-folders/index.ts";
import { NodeLogins, type ProviderPlaces } from "./logins/index.ts";
import { ROTATE_MS } from "./logs/index.ts";
import type { NodeContext } from "./pods/context.ts";
import { containerRuntime } from "./pods/node-runtime.ts";
import { PodGroups, removePodGroups } from "./pods/pod-groups.ts";
import { NodePods } from "./pods/pods.ts";
import { rotateLogs } from "./pods/rotation.ts";
import { searchPaths } from "./pods/search-paths.ts";
import { PullRecords } from "./pulls/index.ts";
import { type NodeServer, type NodeServerOptions, serveNode } from "./server/server.ts";
import { StaticPods } from "./static/index.ts";
import { measuredCri, NodeMetrics } from "./telemetry/index.ts";
import { readProcessesMax, UsageMeter } from "./usage/index.ts";
import { releaseAllLoops } from "./volumes/index.ts";

export interface KubeletOptions {
  readonly client: RestClient;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
  readonly cri: CriApi;
  readonly name: string;
  /** This machine's address for masters and other nodes. */
  readonly address: string;
  /** An absolute path: what the kubelet writes for its pods. */
  readonly root: string;
  /** The node creates volumes for the masters' provisioner in this folder. By default there is none, and volumes use the paths in their objects. */
  readonly claims?: string | undefined;
  /** Where containers' logs are, for collectors. Default: in `root`. */
  readonly logs?: LogChoices;
  /** Where exporters look for any kubelet's sockets, besides `root`. Default: nowhere. */
  readonly usualRoot?: string | undefined;
  /** Logs of the machine's services can be asked for. Default: false. */
  readonly hasLogQuery?: boolean;
  /** Folder of a user whose logins of registries all pods may use. Default: that of this process' user. */
  readonly home?: string;
  /** Programs that get such logins. Default: none. */
  readonly credentialProviders?: ProviderPlaces | undefined;
  /** A folder with files of static pods; it need not exist. */
  readonly manifests: string;
  /** Whether pods and unused images go when the disk is nearly full. */
  readonly guardsDisk: boolean;
  /** Containers that name no seccomp profile get the runtime's default one. Default: false. */
  readonly seccompDefault?: boolean;
  readonly version: string;
  readonly access: Access;
  readonly tls: NodeServerOptions["tls"];
  /** If it is taken, a free one is used, which the Node object names. 0: any free port. */
  readonly port: number;
  /** Absent: the node gives itself what a cloud would. */
  readonly cloud?: AgentOptions["cloud"];
  /** Metrics of what else runs in this process, for the same page. Default: none. */
  readonly measured?: () => readonly Family[];
  /** Default: the tenth service address, where clusters have their DNS. */
  readonly dns?: ClusterDns;
  /** Shared with others in this process, and stopped by their owner. Default: the kubelet has its own. */
  readonly informers?: InformerFactory;
}
export interface Kubelet {
  readonly port: number;
  /** What is left on the machine after all pods were removed. */
  removeLeftovers(): Promise<void>;
  /** By uid: pods that others need, and that end last where all have to. */
  criticalPods(): ReadonlySet<string>;
  /** For connections from now on. */
  setTls(tls: NodeServerOptions["tls"]): void;
  /** Gives all pods new tokens and the current content of their ConfigMaps and Secrets. */
  readonly renewVolumes: () => Promise<void>;
  /** The search path for names of the pod with this address; empty where there is none. */
  searches(address: string): readonly string[];
  /** The containers go on; the next kubelet of this name takes them over. */
  stop(): Promise<void>;
}

/** A node that runs pods: it registers, serves its endpoint, and does what the API says until it is stopped. */
export async function startKubelet(given: KubeletOptions): Promise<Kubelet> {
  const metrics = new NodeMetrics(given.clock);
  const options = { ...given, cri: measuredCri(given.cri, metrics) };
  const { client, clock, log, cri, name, root } = options;
  await mkdir(root, { recursive: true, mode: 0o700 });
  const machine = await readMachine(root);
  const surroundings = await watchSurroundings(options);
  const pressures = () => guard.pressures;
  const drivers = new DriverVolumes({ client, clock, log, nodeName: name, root, changed: () => agent.tell() });
  const { devices, claimDevices } = createDevices(options, () => ({ pods, agent }));
  const pulls = await PullRecords.open(options);
  const logs = await LogFolders.open(root, options.logs ?? {}, log);
  const logins = await NodeLogins.open({ home: homedir(), providers: options.credentialProviders, ...options });
  const parts = { machine, pressures, drivers, devices, claimDevices, metrics, pulls, logs, logins };
  const context = await contextOf(options, surroundings, parts);
  const informers = new InformerFactory(pickContext(options));
  const podInformer = informers.of<Pod>(RESOURCES.pods, { fieldSelector: `spec.nodeName=${name}` });
  const searches = searchPaths(podInformer, () => context.dns);
  const pods: NodePods = new NodePods(context, podInformer, surroundings.node);
  const meter = new UsageMeter({ cri, clock, nodeName: name, root, pods: () => pods.measured() });
  const guard = new NodeGuard({
    clock,
    log,
    meter,
    images: new ImageCollector({ ...options, pulls }),
    guardsDisk: options.guardsDisk,
    pods: () => pods.list(),
    evict: (pod, end, graceSeconds) => pods.end(pod, end, graceSeconds),
    evicted: (signal) => metrics.evicted(signal),
    changed: () => agent.tell(),
  });
  const sources = { meter, pods, context, measured: options.measured ?? (() => []), port: () => server.port };
  const endpoint = { ...containerRuntime(context, pods), document: nodeDocuments(sources), volumes: volumesOf(options) };
  const { access, tls, address, port, version } = options;
  const at = { runtime: endpoint, access, log, tls, host: address };
  const server = await serveNear({ ...at, port });
  const agent: NodeAgent = new NodeAgent({
    ...{ client, clock, log, cri, name, machine, address, version, pressures, devices: () => devices.resources() },
    ...{ port: server.port, cloud: options.cloud, events: surroundings.events, volumesInUse: () => drivers.inUse() },
  });
  const stopDevices = await serveDevices(devices, pods, options);
  await agent.register();
  surroundings.onNode((node) => agent.see(node).catch((error: Error) => log.warn("runtime refused the pod CIDR", { why: error.message })));
  // Which pods it can take depends on it.
  await untilKnown(surroundings, clock);
  await drivers.start();
  await claimDevices.start();
  const statics = new StaticPods({ clock, log, nodeName: name, directory: options.manifests, changed: (all) => pods.keepStatic(all) });
  // Before the API's pods: it shows static ones too.
  await statics.start();
  informers.start();
  await podInformer.syncedOrStopped();
  pods.start();
  guard.start();
  const rotation = repeat(clock, ROTATE_MS, () => rotateLogs(context, pods), log);
  return {
    port: server.port,
    removeLeftovers: () => removeLeftovers(context, options),
    setTls: (next) => server.setTls(next),
    renewVolumes: () => pods.renewVolumes(),
    criticalPods: () => new Set(pods.list().flatMap((pod) => (isCritical(pod) ? [pod.metadata.uid] : []))),
    searches,
    stop: async () => {
      rotation.cancel();
      statics.stop();
      drivers.stop();
      stopDevices();
      claimDevices.stop();
      await Promise.all([guard.stop(), agent.stop(), pods.stop(), server.close()]);
      await context.groups.removeEmpty();
      await Promise.all([informers.stop(), surroundings.stop()]);
    },
  };
}

function createDevices(
  { client, clock, log, name, root }: KubeletOptions,
  started: () => { readonly pods: NodePods; readonly agent: NodeAgent },
) {
  const changed = (): void => {
    started().agent.tell();
    started().pods.wake((pod) => pod.spec.containers.some((container) => devices.resourceStatuses(pod, container).length > 0));
  };
  const healthChanged = (): void => started().pods.wake(({ spec }) => spec.resourceClaims !== undefined);
  const devices: NodeDevices = new NodeDevices({ clock, log, root, changed, hasEnded: (uid) => started().pods.hasEnded(uid) });
  return { devices, claimDevices: new ClaimDevices({ client, clock, log, nodeName: name, root, healthChanged }) };
}

const volumesOf = ({ claims }: KubeletOptions) => (claims === undefined ? undefined : volumeFolder(claims));

/** Plugins come and go, and exporters ask which pods have their devices. */
async function serveDevices(devices: NodeDevices, pods: NodePods, { log, root, usualRoot }: KubeletOptions): Promise<() => void> {
  await devices.start();
  const podResources = new PodResourcesServer({ log, devices, pods: () => pods.active() });
  await podResources.start([root, usualRoot ?? []].flat());
  return () => {
    devices.stop();
    podResources.stop();
  };
}

async function removeLeftovers({ groups, logs, root }: NodeContext, { usualRoot }: KubeletOptions): Promise<void> {
  await groups.removeEmpty();
  await releaseAllLoops(root);
  await logs.comeHome();
  if (usualRoot !== undefined) await removeUsualFolders(usualRoot);
}
/** Removes the leftovers of a node that ran as root with the built-in runtime, after its process and pods have ended. Its logs are kept. */
export async function removeMachineLeftovers(node: { readonly nodeName: string; readonly root: string }): Promise<void> {
  await removePodGroups(node);
  await releaseAllLoops(node.root);
  await removeUsualFolders(USUAL_ROOT);
}
/** Exporters look here for the sockets of a kubelet that runs as root. */
export const USUAL_ROOT = "/var/lib/kubelet";
/** At this port, or at a free one where another program has it. */
const serveNear = (options: NodeServerOptions): Promise<NodeServer> =>
  serveNode(options).catch((error: NodeJS.ErrnoException) => {
    if (error.code !== "EADDRINUSE") throw error;
    return serveNode({ ...options, port: 0 });
  });

/** What of the cluster concerns all pods of the node. */
interface Surroundings {
  services(): readonly Service[];
  /** The node itself. */
  node(): Node | undefined;
  /** Calls `changed` with each state of the node from now on. */
  onNode(changed: (node: Node) => void): void;
  readonly events: EventRecorder;
  stop(): Promise<void>;
}
/** Resolves when the services are known: the first containers get them as environment variables. */
async function watchSurroundings(options: KubeletOptions): Promise<Surroundings> {
  const { informers = new InformerFactory(pickContext(options)) } = options;
  const undo: (() => void)[] = [];
  const services = informers.of<Service>(RESOURCES.services);
  const nodes = informers.of<Node>(RESOURCES.nodes, { fieldSelector: `metadata.name=${options.name}` });
  informers.start();
  await services.syncedOrStopped();
  const events = new CoreEventRecorder({ ...pickContext(options), component: "kubelet", host: options.name });
  return {
    services: () => services.lister.list(),
    node: () => nodes.lister.get(options.name),
    onNode: (changed) => void undo.push(nodes.addHandlers({ add: changed, update: (_, node) => changed(node) })),
    events,
    stop: async () => {
      for (const remove of undo) remove();
      await Promise.all([options.informers === undefined && informers.stop(), events.stop()]);
    },
  };
}

type Part = "pressures" | "drivers" | "devices" | "claimDevices" | "metrics" | "pulls" | "logs" | "logins";
async function contextOf(
  options: KubeletOptions,
  { services, node, events }: Surroundings,
  { machine, ...parts }: { readonly machine: Machine } & Pick<NodeContext, Part>,
): Promise<NodeContext> {
  const { client, clock, log, cri, name, address, root } = options;
  const { name: runtimeName, cgroupDriver } = await cri.info();
  const groups = new PodGroups({
    nodeName: name,
    root,
    cpus: machine.cpus,
    processesMax: await readProcessesMax(),
    log,
    metrics: parts.metrics,
    driver: cgroupDriver,
  });
  // Those of pods that ended while no kubelet was here.
  await groups.removeEmpty();
  return {
    nodeName: name,
    client,
    clock,
    log,
    cri,
    runtimeName,
    events,
    get dns() {
      // The masters may have started just now: their service comes with their own objects.
      return (
        options.dns ?? defaultDns(services().find(({ metadata }) => metadata.namespace === "default" && metadata.name === "kubernetes"))
      );
    },
    hostIp: address,
    hostIps: () => {
      const isOther = (ip: string): boolean => ip.includes(":") !== address.includes(":");
      const second = node()?.status?.addresses?.find((one) => one.type === "InternalIP" && isOther(one.address));
      return second === undefined ? [address] : [address, second.address];
    },
    root,
    claims: options.claims,
    hasLogQuery: options.hasLogQuery ?? false,
    hasAppArmor: machine.hasAppArmor,
    limitFacts: { memoryBytes: machine.memoryBytes, cgroups: cgroups.isVersion2 ? 2 : 1, hugePages: Object.keys(machine.hugePages) },
    canLimit: cgroupDriver !== "none",
    seccomp: { kind: options.seccompDefault ? "runtimeDefault" : "unconfined" },
    allocatable: () => capacityOf(machine).allocatable,
    services,
    certificates: createNodeCertificates(name, { ...options, nodeUid: () => node()?.metadata.uid }),
    ...parts,
    groups,
  };
}

/** Waits until the watch has delivered the Node that was registered just now. */
async function untilKnown({ node }: Surroundings, clock: Clock): Promise<void> {
  for (let round = 0; round < KNOWN_ROUNDS_MAX && node() === undefined; round++) await pause(clock, KNOWN_MS);
}
const KNOWN_MS = 20;
const KNOWN_ROUNDS_MAX = 250;

const DNS_NUMBER = 10;
/** The cluster's first service address is that of `kubernetes`. */
function defaultDns(kubernetes: Service | undefined): ClusterDns {
  const first = /^(\d+\.\d+\.\d+\.)\d+$/.exec(kubernetes?.spec.clusterIP ?? "")?.[1];
  return { domain: "cluster.local", servers: first === undefined ? [] : [`${first}${DNS_NUMBER}`] };
}

function repeat(clock: Clock, everyMs: number, work: () => Promise<void>, log: Log): Timer {
  let timer: Timer;
  let isOver = false;
  const again = (): void => {
    timer = clock.after(everyMs, () => {
      void work()
        .catch((error: Error) => log.warn("cannot rotate logs", { why: error.message }))
        .then(() => {
          if (!isOver) again();
        });
    });
  };
  again();
  return {
    cancel: () => {
      isOver = true;
      timer.cancel();
    },
  };
}
