import { existsSync } from "node:fs";
import { hostname } from "node:os";
import { join, resolve } from "node:path";
import { VERSION } from "../../cluster/settings/index.ts";
import { ClientMetrics, componentTransport, InformerFactory, pickContext, RestClient, readKubeconfig } from "../../kube/client/index.ts";
import { ADDONS, type Addon, KUBERNETES_VERSION } from "../../kube/meta/index.ts";
import type { Log } from "../../lib/host/index.ts";
import { createNodeClock, createNodeLog, createNodeRandom } from "../../lib/host/node/index.ts";
import { hasIpv6, linkGroup, machineNetwork } from "../../networking/network/index.ts";
import type { ContainerRuntime, ContainerRuntimeOptions } from "../containers/index.ts";
import type { CriApi } from "../cri/api/index.ts";
import { RemoteCri } from "../cri/client/index.ts";
import type { CriServer } from "../cri/server/index.ts";
import { claimsFolder } from "../kubelet/claims/folder/index.ts";
import {
  ApiReviewAuthorizer,
  type Kubelet,
  type KubeletOptions,
  machineAddress,
  startKubelet,
  USUAL_ROOT,
  unmountBelow,
} from "../kubelet/index.ts";
import { NodeAddons } from "./addons.ts";
import { retryUntilReachable, waitForApiReady } from "./api-wait.ts";
import { clusterMirrors } from "./cluster-images.ts";
import { ensureEngineNetwork, otherProxy } from "./engine-network.ts";
import { CertificateMetrics } from "./identity/certificate-metrics.ts";
import { loadNodeCredentials, startCredentialRenewal, wrapUnauthorizedError } from "./identity/credentials.ts";
import { NodeKeyRotator } from "./identity/trust.ts";
import { ApiServerTracker } from "./masters.ts";
import { claimNodeDirectory } from "./node-folder.ts";
import { startProcessAnnotations } from "./process-annotations.ts";
import { reservedMasterPorts } from "./reserved-ports.ts";
import { ServingCertificate } from "./serving.ts";
import type { NodeNetworkingOptions } from "./traffic/options.ts";
import type { Traffic } from "./traffic/traffic.ts";

/** Where tools expect a node that does not say otherwise. */
const KUBELET_PORT = 10_250;

export interface KubeletArguments {
  readonly kubeconfig: string;
  readonly runtime: RuntimeChoice;
  readonly root: string;
  /** Default: the machine's. */
  readonly name: string | undefined;
  readonly address: string | undefined;
  /** Default: true. A machine that people work on may be as full as they like. */
  readonly guardsDisk?: boolean;
  /**
   * Returns the names of the cluster's nodes on this machine, including this one. One of them opens the machine's ports for all, and runs
   * the cluster's local cloud. By default the node opens its own ports.
   */
  readonly machineNodes?: () => readonly string[];
  /** The manager of a cloud gives the node its addresses, id and labels. Default: false. */
  readonly isOfCloud?: boolean;
  /** These add-ons are left to other programs. The default is none, or load balancers with `isOfCloud`. */
  readonly disabled?: readonly Addon[];
  /** Containers that name no seccomp profile get the runtime's default one. Default: false. */
  readonly seccompDefault?: boolean;
  /** Default: those of a kubelet where root runs the node, else in its folder. */
  readonly logs?: KubeletOptions["logs"];
  /** Logs of the machine's services can be asked for. Default: false. */
  readonly hasLogQuery?: boolean;
  /** Programs that get logins of registries for all pods. Default: none. */
  readonly credentialProviders?: KubeletOptions["credentialProviders"];
  /** A folder with files of static pods. Default: "manifests" below the node's root. */
  readonly manifests?: string | undefined;
  /** The node waits this long for masters that start with it. Work that needs no API is done meanwhile. */
  readonly apiMsMax: number;
  /** Ends that wait, and with it the start. */
  readonly signal?: AbortSignal;
  /** False: another program carries services for the pods of an engine. Default: true, unless one is found. */
  readonly carriesServices?: boolean;
}
/** A runtime that is there already, by the path of its socket; or our own, whose images may come from archives. */
export type RuntimeChoice =
  | { readonly kind: "socket"; readonly path: string /** Folder of the engine's CNI configurations. */; readonly networks: string }
  | {
      readonly kind: "own";
      readonly archives: readonly string[];
      /** Folders of images of other nodes on this machine: a new node begins with those that were imported there. */
      readonly importedAt?: readonly string[];
      /** File of the network namespace that counts as the machine's for pods. Default: the one of this process. */
      readonly nodeNetwork?: string | undefined;
    };
export interface RunningKubelet {
  readonly name: string;
  readonly port: number;
  /** Resolves when the cluster has its StorageClass and IngressClass, or after a timeout. */
  untilClassesExist(): Promise<void>;
  /** Containers keep running, unless `endsPods` is set for a node with the built-in runtime. */
  stop(options?: { readonly endsPods: boolean }): Promise<void>;
}

/** Tells when a pod has its link. */
class EngineCri extends RemoteCri {
  onPodStarted: () => Promise<void> | undefined = () => undefined;
  override async runPodSandbox(...args: Parameters<RemoteCri["runPodSandbox"]>): Promise<string> {
    const id = await super.runPodSandbox(...args);
    await this.onPodStarted();
    return id;
  }
}
type OwnRuntimeOptions = Pick<ContainerRuntimeOptions, "clock" | "directory" | "pull" | "reservedPorts"> & { readonly log: Log };

/** All that needs no API is done while the masters start. */
async function openCri(
  choice: RuntimeChoice,
  apiIsReady: Promise<void>,
  options: OwnRuntimeOptions,
): Promise<ContainerRuntime | EngineCri> {
  // Awaited below: without a handler until then, a failure would end the process.
  apiIsReady.catch(() => {});
  const cri = choice.kind === "own" ? await openRuntime(choice, options) : new EngineCri(choice.path);
  try {
    if (choice.kind === "own") await Promise.all([loadTraffic(), loadServer()]);
    await apiIsReady;
    return cri;
  } catch (error) {
    cri.close();
    throw error;
  }
}
async function openRuntime(
  choice: RuntimeChoice & { readonly kind: "own" },
  { log, ...options }: OwnRuntimeOptions,
): Promise<ContainerRuntime> {
  if (options.directory.includes(","))
    throw new Error(`runc accepts no comma in ${options.directory}: choose another directory for the node`);
  // Loaded for those that use it.
  const { ContainerRuntime } = await import("../containers/index.ts");
  const { NoRoomError, seedImages } = await import("../images/index.ts");
  const unseeded = ({ message }: Error): void => log.warn("cannot take over images from another node", { why: message });
  for (const from of choice.importedAt ?? []) await seedImages(join(options.directory, "images"), from).catch(unseeded);
  // Under disk pressure a node may have removed all of its images, and must still start.
  const hasRun = existsSync(join(options.directory, "images/images.json"));
  const runtime = await ContainerRuntime.open({
    ...options,
    release: VERSION,
    ...(choice.nodeNetwork === undefined ? {} : { nodeNetwork: choice.nodeNetwork }),
  });
  for (const archive of choice.archives)
    await runtime.images.importFile(archive).catch((error: NodeJS.ErrnoException) => {
      // A cluster remembers its archives, which people move and delete. The images stay, also when the disk is almost full.
      const isFull = error instanceof NoRoomError || error.code === "ENOSPC";
      if (error.code !== "ENOENT" && !(isFull && hasRun)) throw error;
      log.warn("cannot import an image archive: using images that were imported before", { archive, why: error.message });
    });
  return runtime;
}

/** Makes this machine a node of the cluster. */
export async function runKubelet(args: KubeletArguments): Promise<RunningKubelet> {
  const { runtime, address = machineAddress(), name = hostname().toLowerCase() } = args;
  const root = resolve(args.root, name);
  claimNodeDirectory(root);
  const masters = new ApiServerTracker(readKubeconfig(args.kubeconfig).server, root);
  const clock = createNodeClock();
  const log = createNodeLog({});
  const wait = { clock, log, server: masters.servers.current, timeoutMs: args.apiMsMax, signal: args.signal };
  const refuse = (error: unknown): Promise<never> => Promise.reject(wrapUnauthorizedError(error, { name, directory: root }));
  const credentials = await retryUntilReachable(wait, () =>
    loadNodeCredentials({ kubeconfig: args.kubeconfig, name, directory: root, servers: masters.servers }),
  ).catch(refuse);
  const { ca } = credentials;
  if (ca === undefined) throw new Error(`${args.kubeconfig} names no authority, which the node's clients need`);
  const transport = componentTransport(credentials);
  const requests = new ClientMetrics(new URL(credentials.server).host);
  const client = new RestClient({ transport, clock, userAgent: "kubelet", metrics: requests });
  const certificates = new CertificateMetrics(clock);
  const identity = { kubeconfig: args.kubeconfig, name, directory: root, clock, log };
  const serving = new ServingCertificate({ ...identity, client, address, ca, failed: () => certificates.serverFailures++ });
  const pull = { mirrors: clusterMirrors(credentials) };
  const own = { directory: join(root, "runtime"), clock, log, pull, reservedPorts: reservedMasterPorts(args) };
  const cri = await openCri(runtime, waitForApiReady({ ...wait, client }).catch(refuse), own);
  const parts = { client, clock, random: createNodeRandom(), log };
  const informers = new InformerFactory(pickContext(parts));
  let traffic: Traffic | undefined;
  const kubelet = await startKubelet({
    ...{ ...parts, ...settingsOf(args, name), informers, cri, name, address, root },
    version: KUBERNETES_VERSION,
    access: new ApiReviewAuthorizer({ client, clock }),
    tls: { ...serving.used, ca },
    port: KUBELET_PORT,
    measured: () => [
      ...requests.families(),
      ...certificates.families({ client: credentials.cert, server: serving.used.cert }),
      ...(traffic?.families() ?? []),
    ],
  }).catch(async (error: unknown) => {
    await informers.stop();
    cri.close();
    transport.close();
    throw error;
  });
  const following = masters.watchEndpoints(parts);
  const onCaChanged = (): void => kubelet.setTls({ ...serving.used, ca: credentials.ca ?? ca });
  serving.start(onCaChanged);
  const realNode = { ...identity, serving, renewVolumes: kubelet.renewVolumes };
  const trust = new NodeKeyRotator({ ...parts, ...identity, access: credentials, nodeNames: [name], onCaChanged, realNode });
  const podDialSocket = runtime.kind === "own" && runtime.nodeNetwork !== undefined ? join(args.root, "pods.sock") : undefined;
  const addons = new NodeAddons({ ...parts, nodeName: name, addons: addonsOf(args) });
  const node = { address, nodeName: name, folder: root, addons, podDialSocket, dnsSearchPath: kubelet.searches, cloud: localCloud(args) };
  const place = { ...parts, ...node, informers, servers: masters.servers };
  traffic = cri instanceof EngineCri ? await engineTraffic(cri, args, place) : await carryTraffic({ ...place, runtime: cri });
  const stopNetwork = runtime.kind === "socket" ? ensureEngineNetwork({ ...parts, nodeName: name, directory: runtime.networks }) : () => {};
  const server = runtime.kind === "own" ? await serveRuntime(cri, join(root, "runtime/cri.sock")) : undefined;
  const renewal = startCredentialRenewal(credentials, { ...identity, failed: () => certificates.clientFailures++ });
  const report = startProcessAnnotations(place, runtime.kind === "own");
  return {
    name,
    port: kubelet.port,
    untilClassesExist: () => addons.waitForDefaultClasses(),
    stop: async ({ endsPods } = { endsPods: false }) => {
      traffic?.stopWaiting();
      for (const part of [addons, renewal, serving]) part.stop();
      stopNetwork();
      const critical = kubelet.criticalPods();
      await kubelet.stop();
      if (endsPods && !(cri instanceof EngineCri)) await endAllPods(cri, { log, critical, kubelet, root });
      await Promise.all([informers.stop(), following.stop(), trust.stop(), report.stop()]);
      await traffic?.close({ removesRules: endsPods });
      await server?.close();
      cri.close();
      transport.close();
    },
  };
}

/** What was asked for, with the defaults. */
const settingsOf = (args: KubeletArguments, name: string) =>
  ({
    seccompDefault: args.seccompDefault ?? false,
    guardsDisk: args.guardsDisk ?? true,
    logs: { ...args.logs, isForMachine: isOfRoot(args.runtime) },
    hasLogQuery: args.hasLogQuery ?? false,
    credentialProviders: args.credentialProviders,
    usualRoot: isOfRoot(args.runtime) ? USUAL_ROOT : undefined,
    claims: claimsFolder(resolve(args.root), name),
    manifests: args.manifests ?? join(resolve(args.root, name), "manifests"),
    cloud: args.isOfCloud ? { address: args.address } : undefined,
  }) satisfies Partial<KubeletOptions>;
/** A cloud has load balancers of its own. */
const addonsOf = ({ disabled = [], isOfCloud }: KubeletArguments): readonly Addon[] =>
  ADDONS.filter((addon) => !disabled.includes(addon) && !(isOfCloud && addon === "load-balancer"));
/** An ordinary user is root only in namespaces, whose network the runtime is given. */
const isOfRoot = (runtime: RuntimeChoice): boolean =>
  process.getuid?.() === 0 && !(runtime.kind === "own" && runtime.nodeNetwork !== undefined);

/** The local cloud takes nodes for former ones of this machine if their folders are here. */
const localCloud = ({ machineNodes, root }: KubeletArguments): NodeNetworkingOptions["cloud"] =>
  machineNodes && {
    nodesRoot: resolve(root),
    isFormer: (other) => !machineNodes().includes(other) && existsSync(join(root, other, "runtime")),
  };

/** undefined: the services of an engine's pods are another program's. */
async function engineTraffic(
  cri: EngineCri,
  { runtime, root, kubeconfig, carriesServices = true }: KubeletArguments,
  place: Omit<NodeNetworkingOptions, "runtime">,
): Promise<Traffic | undefined> {
  const network = machineNetwork(reservedMasterPorts({ root, kubeconfig }));
  const other = runtime.kind === "socket" && carriesServices ? await otherProxy(network, runtime.networks) : undefined;
  if (other !== undefined) place.log.info("services and DNS are provided by another program", { program: other });
  if (other !== undefined || !carriesServices) {
    // No ports are open here, whatever an earlier process reported.
    place.addons.markReportComplete();
    return undefined;
  }
  const group = linkGroup(resolve(root, place.nodeName));
  const traffic = await carryTraffic({ ...place, runtime: { network, linkGroup: group, hasIpv6: hasIpv6(), lacksLinkGroup: true } });
  cri.onPodStarted = () => traffic.markLinks();
  // Those of pods that were started meanwhile.
  await traffic.markLinks();
  return traffic;
}

/** Loaded for those that use it. */
const loadTraffic = () => import("./traffic/index.ts");
const loadServer = () => import("../cri/server/index.ts");
const carryTraffic = async (options: NodeNetworkingOptions): Promise<Traffic> => (await loadTraffic()).carryTraffic(options);
/** For `crictl`. */
const serveRuntime = async (cri: CriApi, path: string): Promise<CriServer> => (await loadServer()).serveCri(cri, path);

/** `critical`: those that others need, which go last. */
async function endAllPods(
  runtime: ContainerRuntime,
  {
    log,
    critical,
    kubelet,
    root,
  }: { readonly log: Log; readonly critical: ReadonlySet<string>; readonly kubelet: Kubelet; readonly root: string },
): Promise<void> {
  await shutDownPods(runtime, log, (uid) => !critical.has(uid));
  await shutDownPods(runtime, log, () => true);
  await kubelet.removeLeftovers();
  await unmountBelow(root);
}
/** Time for containers to end by themselves when their node stops. */
const SHUTDOWN_SECONDS = 5;
/** Shuts the pods down in parallel, so that only the slowest determines the duration. A failure of one does not block the others. */
async function shutDownPods(runtime: ContainerRuntime, log: Log, isMeant: (uid: string) => boolean): Promise<void> {
  const pods = (await runtime.listPodSandboxes()).filter(({ identity }) => isMeant(identity.uid));
  const failed = ({ message }: Error): void => log.warn("cannot stop a pod", { why: message });
  await Promise.all(pods.map(({ id }) => runtime.shutDownPodSandbox(id, SHUTDOWN_SECONDS).catch(failed)));
}
