import type { NodeGroupSettings } from "../../cluster/settings/index.ts";
import type { HollowNodeAction } from "../../faults/table/index.ts";
import { keyOf, type RestClient } from "../../kube/client/index.ts";
import { KUBERNETES_VERSION, toZoneVictim, ZONE_LABEL } from "../../kube/meta/index.ts";
import { type Disposers, SILENT } from "../../lib/host/index.ts";
import { type Dial, dialTcp } from "../../lib/http/index.ts";
import {
  ApiReviewAuthorizer,
  type HollowNodeSpec,
  HollowNodes,
  hollowNode,
  hollowRuntime,
  hollowVolumeBackend,
  type Stage,
  serveNode,
  startProvisioner,
} from "../../node/kubelet/index.ts";
import type { AwaitedPods } from "./awaited-pods.ts";
import type { World } from "./world.ts";

// Starts the hollow nodes of an in-process test cluster. As in Kubemark, a hollow node registers and reports pod
// statuses like a kubelet, but runs no containers. All nodes share one kubelet endpoint.

/** Every node reports the standard kubelet port in its status. The real port is random, and is kept out of the stored objects. */
const KUBELET_PORT = 10_250;
const NODE_HOST = "127.0.0.1";
const NODE_HOSTNAMES = [NODE_HOST, "localhost"];

/** Returns the API server's dial function, which redirects connections for `KUBELET_PORT` to the real port of the kubelet endpoint. */
export const dialNodes =
  (getNodes: () => RunningNodes | undefined, dialOthers = dialTcp): Dial =>
  (target, signal) => {
    const isNode = NODE_HOSTNAMES.includes(target.host) && target.port === KUBELET_PORT;
    if (!isNode) return dialOthers(target, signal);
    return dialTcp({ ...target, port: getNodes()?.port ?? target.port }, signal);
  };

export interface RunningNodes {
  readonly port: number;
  /** Applies an action to a node or a zone. Without a victim, it applies to all nodes. */
  act(victim: string | undefined, action: HollowNodeAction, forMs?: number): void;
  stop(): Promise<void>;
}

interface NodesOptions {
  readonly nodes?: number;
  readonly nodeGroups?: readonly NodeGroupSettings[];
  /** The rules by which the pods change status. */
  readonly stages?: readonly Stage[];
  readonly awaitedPods: AwaitedPods;
}

/** Resolves once all nodes have registered, or to undefined if none were requested. */
export async function startNodes(
  { nodes: plainCount = 0, nodeGroups = [], stages = [], awaitedPods }: NodesOptions,
  { clock, random, keys }: World,
  client: RestClient,
  disposers: Disposers,
): Promise<RunningNodes | undefined> {
  const groups: readonly NodeGroupSettings[] = [{ count: plainCount }, ...nodeGroups];
  const specs = groups
    .flatMap((group) => Array.from({ length: group.count }, () => group))
    .map((settings, i) => hollowNode(`node-${i + 1}`, i, settings));
  if (specs.length === 0) return undefined;

  // The runtime looks up pods in the nodes, which are created further down. Until then, it finds no pods.
  let hollowNodes: HollowNodes | undefined;
  const runtime = hollowRuntime(
    {
      pod: (namespace, name) => hollowNodes?.pod(namespace, name),
      pods: () => hollowNodes?.pods() ?? [],
      faultOf: (name) => hollowNodes?.faultOf(name),
    },
    clock,
  );
  const access = new ApiReviewAuthorizer({ client, clock });
  const endpoint = await serveNode({ runtime, access, tls: { ...keys.node, ca: keys.ca }, host: NODE_HOST, port: 0 });
  disposers.defer(() => endpoint.close());

  const nodes = new HollowNodes({
    client,
    clock,
    random: random.fork("nodes"),
    log: SILENT,
    nodes: specs,
    stages,
    mayBeAwaited: (pod) => awaitedPods.take(keyOf(pod)),
    version: KUBERNETES_VERSION,
    port: KUBELET_PORT,
  });
  hollowNodes = nodes;
  let provisioner: { stop(): unknown } | undefined;
  disposers.defer(() => Promise.all([nodes.stop(), provisioner?.stop()]));
  nodes.start();
  await nodes.registered();

  // The provisioner creates simulated volumes for PersistentVolumeClaims.
  const volumeBackend = hollowVolumeBackend((name) => nodes.has(name));
  provisioner = await startProvisioner({ client, clock, random: random.fork("claims"), log: SILENT, backend: volumeBackend, hollow: true });
  const act: RunningNodes["act"] = (victim, action, forMs) => {
    const toZone = ({ labels }: HollowNodeSpec): string => toZoneVictim(labels[ZONE_LABEL] ?? "");
    const names = specs.filter((spec) => [undefined, spec.name, toZone(spec)].includes(victim)).map(({ name }) => name);
    if (names.length === 0)
      throw new Error(
        `${victim} names no node: there are node-1 to node-${specs.length}, and ${[...new Set(specs.map(toZone))].join(", ")}`,
      );
    nodes.act(names, action, { forMs, isZone: specs.some((spec) => toZone(spec) === victim) });
  };
  return { port: endpoint.port, act, stop: disposers.dispose };
}
