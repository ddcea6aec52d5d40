import type { ControlRoutes, NamesRequest, NodesRequest } from "../../cluster/control/index.ts";
import { type NodeGroup, readClusterFile } from "../../cluster/directory/index.ts";
import { listNodeNumbers, type NodesArguments } from "../../cluster/processes/index.ts";
import { VERSION } from "../../cluster/settings/index.ts";
import { componentTransport, RestClient, readKubeconfig } from "../../kube/client/index.ts";
import { KUBERNETES_VERSION } from "../../kube/meta/index.ts";
import { createNodeClock, createNodeLog, createNodeRandom } from "../../lib/host/node/index.ts";
import { selfSigned } from "../../lib/pki/index.ts";
import {
  type Access,
  ApiReviewAuthorizer,
  HollowNodes,
  hollowNode,
  hollowRuntime,
  type MetricsServer,
  type NodeServer,
  parseStages,
  parseStoredStages,
  type Stage,
  type StoredStages,
  serveNode,
} from "../kubelet/index.ts";
import { watchKubeconfig } from "./identity/credentials.ts";
import { NodeKeyRotator } from "./identity/trust.ts";
import { ApiServerTracker } from "./masters.ts";
import { type Surroundings, surroundHollow } from "./surroundings.ts";
import { serveUsage } from "./usage.ts";

/** The nodes' own addresses do not exist; their endpoint is this machine's. */
interface Endpoint {
  readonly host: string;
  /** For masters. */
  readonly name: string;
}
const endpointOf = ({ address }: NodesArguments): Endpoint =>
  address === undefined ? { host: "127.0.0.1", name: "localhost" } : { host: address, name: address };

/** Kubelets of their own would each have one; with one for thousands, one master would do the work of all. */
const NODE_CONNECTIONS = 6;

/** Throws StageError for an invalid stages file. */
export function stagesOf(group: Pick<NodeGroup, "stages">): { readonly stages: readonly Stage[]; readonly warnings: readonly string[] } {
  const files = group.stages.map(
    ({ name, text, isStrict }): StoredStages => (isStrict ? { stages: parseStages(text, name) } : parseStoredStages(text, name)),
  );
  return { stages: files.flatMap(({ stages }) => stages), warnings: files.flatMap(({ warning }) => warning ?? []) };
}

/** The body of a process that carries hollow nodes: it registers them, calls `ready`, and keeps them until it is told to stop. */
export async function runNodes(
  args: NodesArguments,
  ready: () => void = () => {},
  addRoutes: (routes: ControlRoutes) => void = () => {},
  dataDir?: string,
): Promise<void> {
  const at = endpointOf(args);
  const clock = createNodeClock();
  const log = createNodeLog({});
  const { stages, warnings } = stagesOf(args);
  for (const why of warnings) log.warn("stages of an earlier release", { why });
  const given = readKubeconfig(args.kubeconfig);
  const masters = new ApiServerTracker(given.server);
  const access = { ...given, servers: masters.servers, connections: NODE_CONNECTIONS };
  watchKubeconfig(access, { kubeconfig: args.kubeconfig, clock, log });
  let carried: HollowNodes | undefined;
  const client = new RestClient({ transport: componentTransport(access), clock, userAgent: "kubelet" });
  const endpoint = await serveEndpoint(at, access.ca, new ApiReviewAuthorizer({ client, clock }), () => carried);
  const nodes = new HollowNodes({
    client,
    clock,
    random: createNodeRandom(),
    log,
    nodes: listNodeNumbers(args).map((number) => hollowNode(`node-${number}`, number - 1, args)),
    stages,
    heartbeatFactor: args.heartbeatFactor,
    version: KUBERNETES_VERSION,
    release: VERSION,
    port: endpoint?.port ?? 0,
    host: at.name,
  });
  carried = nodes;
  addRoutes(createFaultRoutes(nodes));
  let metrics: MetricsServer | undefined;
  let surroundings: Surroundings | undefined;
  const stop = (): void => {
    setTimeout(() => process.exit(0), STOP_MS_MAX).unref();
    void Promise.all([nodes.stop(), endpoint?.close(), metrics?.close(), surroundings?.stop()]).then(() => process.exit(0));
  };
  process.on("SIGTERM", stop);
  process.on("SIGINT", stop);
  if (args.attached) process.on("disconnect", stop);
  masters.watchEndpoints({ client, clock, random: createNodeRandom(), log });
  nodes.start();
  await nodes.registered();
  log.info("hollow nodes registered", { first: args.first, count: args.count, port: endpoint?.port ?? 0 });
  const names = listNodeNumbers(args).map((number) => `node-${number}`);
  const onCaChanged = (ca: string): void => {
    endpoint?.trust(ca);
    // The metrics server reloads the front proxy's CA by itself.
    metrics?.trust(ca).catch(() => {});
  };
  new NodeKeyRotator({
    client,
    clock,
    random: createNodeRandom(),
    log,
    access,
    kubeconfig: args.kubeconfig,
    nodeNames: names,
    onCaChanged,
  });
  ready();
  // After `ready`, because the process that started this one waits for the nodes.
  surroundings = await surroundHollow({ client, clock, random: createNodeRandom(), log }, (name) => nodes.has(name));
  metrics = await serveUsage(
    args.kubeconfig,
    { ...at, pods: () => nodes.bound(), listFailedNodes: () => listFailedNodes(dataDir) },
    masters.servers,
  );
  if (access.ca !== undefined) onCaChanged(access.ca);
}
const STOP_MS_MAX = 2_000;

/** One process serves the usage of all hollow nodes, but each process knows only the faults of its own. */
async function listFailedNodes(dataDir: string | undefined): Promise<readonly string[]> {
  const file = dataDir === undefined ? undefined : readClusterFile(dataDir);
  if (dataDir === undefined || file === undefined) return [];
  const { observeFailedNodes } = await import("../../cluster/members/index.ts");
  return (await observeFailedNodes(dataDir, file)).failed.map(({ name }) => name);
}

const createFaultRoutes = (nodes: HollowNodes): ControlRoutes => ({
  "GET /nodes": () => nodes.listFailed(),
  "POST /nodes": (body) => {
    const { names, action, ...options } = body as NodesRequest;
    return nodes.act(names, action, options);
  },
  "POST /nodes/forget": (body) => {
    for (const name of (body as NamesRequest).names) nodes.forget(name);
    return {};
  },
});

/** One endpoint for all nodes of this process; none without the cluster's authority, which authenticates its clients. */
async function serveEndpoint(
  at: Endpoint,
  ca: string | undefined,
  access: Access,
  nodes: () => HollowNodes | undefined,
): Promise<(NodeServer & { trust(ca: string): void }) | undefined> {
  if (ca === undefined) return undefined;
  const own = selfSigned({ commonName: at.name, dnsNames: ["localhost"], ips: [at.host], usages: ["server"] });
  const runtime = hollowRuntime(
    {
      pod: (namespace, name) => nodes()?.pod(namespace, name),
      pods: () => nodes()?.pods() ?? [],
      faultOf: (name) => nodes()?.faultOf(name),
    },
    createNodeClock(),
  );
  const tls = { key: own.keyPem, cert: own.certPem, ca };
  const server = await serveNode({ runtime, access, log: createNodeLog({}), tls, host: at.host, port: 0 });
  return { ...server, trust: (next) => server.setTls({ ...tls, ca: next }) };
}

export { retryUntilReachable } from "./api-wait.ts";
export { drainNode, findDrainObstacle, findStrandedClaims } from "./drain.ts";
export { deleteFormerNodes } from "./former-nodes.ts";
export { isSavedCertificateRefused, loadNodeCredentials, renewIfDue, switchApiServer } from "./identity/credentials.ts";
export { enrollNode } from "./identity/enroll.ts";
export { findPlace, type Place } from "./identity/join.ts";
export { computeCaPin, ensureBootstrapKubeconfig, isPinned } from "./identity/short-token.ts";
export { createBootstrapToken, kubeconfigText } from "./identity/token.ts";
export { type KubeletArguments, type RunningKubelet, type RuntimeChoice, runKubelet } from "./kubelet.ts";
export { endPodsOf, type OwnNodeArguments, type OwnNodePlace, runOwnNode } from "./own-node.ts";
export { answeringAddresses, type ServiceAddress } from "./service-address.ts";
export { withClient } from "./with-client.ts";

/**
 * Shuts down the pods of the nodes below a root directory, and removes their mounts, links, routes, packet filter rules and cgroups. It
 * runs as root, and rejects if a node's process is still running. The nodes' files are left for `removeNodes` to delete.
 */
export const clearNodes = async (root: string): Promise<void> => (await import("./clear-machine.ts")).cleanUpStoppedNodes(root);
