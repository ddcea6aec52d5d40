import { setTimeout as sleep } from "node:timers/promises";
import { type Node, type PersistentVolume, type Pod, RESOURCES } from "../../kube/api/index.ts";
import {
  changeOnce,
  type HttpsOptions,
  isConflict,
  isNotFound,
  isTooManyRequests,
  outcomeOf,
  type RestClient,
} from "../../kube/client/index.ts";
import { withClient } from "./with-client.ts";

const MIRROR = "kubernetes.io/config.mirror";
const AGAIN_MS = 500;
/** A disruption budget may hold a pod back for longer. */
const DRAIN_MS_MAX = 60_000;

/** Moves a node's pods elsewhere, as `kubectl drain` does. Returns why that is not possible, and the node is then as it was; undefined: they are gone. */
export async function drainNode(access: HttpsOptions, name: string): Promise<string | undefined> {
  return withClient(access, "trimast", async (client) => {
    let hasCordoned: boolean;
    try {
      hasCordoned = await setCordon(client, name, true);
    } catch (error) {
      // It never joined.
      if (isNotFound(error)) return undefined;
      throw error;
    }
    const reason = await moveAll(client, name);
    if (reason !== undefined && hasCordoned) await setCordon(client, name, false);
    return reason;
  });
}

/** Resolves to false if the node was already in the desired state. */
export function setCordon(client: RestClient, name: string, isCordoned: boolean): Promise<boolean> {
  const nodes = client.resource<Node>(RESOURCES.nodes);
  return changeOnce({
    read: () => nodes.get(name),
    isDone: ({ spec }) => (spec?.unschedulable ?? false) === isCordoned,
    write: ({ metadata: { resourceVersion } }) =>
      nodes.patch(name, "merge", { metadata: { resourceVersion }, spec: { unschedulable: isCordoned || null } }),
  });
}

/** Returns why the pods of a node that cannot end them would not all come back elsewhere, or undefined if they would. */
export const findDrainObstacle = (access: HttpsOptions, name: string): Promise<string | undefined> =>
  withClient(access, "trimast", async (client) => {
    // A deleted pod stays until its node returns, so it must not keep that node from being removed.
    const guests = await listGuests(client, name);
    return describeBarePod(guests.filter(({ metadata }) => metadata.deletionTimestamp === undefined));
  });

async function listGuests(client: RestClient, node: string): Promise<readonly Pod[]> {
  const { items } = await client.resource<Pod>(RESOURCES.pods).listAll({ fieldSelector: `spec.nodeName=${node}` });
  return items.filter((pod) => pod.metadata.annotations?.[MIRROR] === undefined && ownerOf(pod) !== "DaemonSet");
}

function describeBarePod(pods: readonly Pod[]): string | undefined {
  const bare = pods.find((pod) => ownerOf(pod) === undefined);
  return bare && `no controller would make the pod ${bare.metadata.name} again elsewhere`;
}

async function moveAll(client: RestClient, node: string): Promise<string | undefined> {
  let reason = "its pods take long to end";
  for (const deadline = performance.now() + DRAIN_MS_MAX; performance.now() < deadline;) {
    const guests = await listGuests(client, node);
    if (guests.length === 0) return undefined;
    const obstacle = describeBarePod(guests);
    if (obstacle !== undefined) return obstacle;
    const held = await Promise.all(guests.map((pod) => evict(client, pod)));
    reason = held.find((why) => why !== undefined) ?? reason;
    await sleep(AGAIN_MS);
  }
  return reason;
}
const ownerOf = ({ metadata }: Pod): string | undefined => metadata.ownerReferences?.find(({ controller }) => controller === true)?.kind;

/** Returns why it has to stay for now. */
async function evict(client: RestClient, { metadata: { name, namespace, uid, deletionTimestamp } }: Pod): Promise<string | undefined> {
  if (deletionTimestamp !== undefined) return undefined;
  const body = { apiVersion: "policy/v1", kind: "Eviction", metadata: { name, namespace }, deleteOptions: { preconditions: { uid } } };
  try {
    await client.resource<Pod>(RESOURCES.pods, namespace).subresource("POST", name, "eviction", body);
    return undefined;
  } catch (error) {
    // The pod is gone, or another pod has taken its name.
    if (isNotFound(error) || isConflict(error)) return undefined;
    // The next round checks what happened to the pod.
    if (isTooManyRequests(error) || outcomeOf(error) === "unknown") return `${name}: ${(error as Error).message}`;
    throw error;
  }
}

/** Returns the PVCs, as NAMESPACE/NAME, whose volumes no other node can reach. CSI drivers tie a volume to a node by labels of their own. */
export function findStrandedClaims(name: string, nodes: readonly Node[], volumes: readonly PersistentVolume[]): readonly string[] {
  const nodesWith = (key: string, values: readonly string[]): readonly string[] =>
    nodes.filter(({ metadata }) => values.some((value) => value === metadata.labels?.[key])).map(({ metadata }) => metadata.name);
  return volumes.flatMap(({ spec: { claimRef, nodeAffinity }, status }) => {
    const terms = nodeAffinity?.required?.nodeSelectorTerms ?? [];
    const isPinned = terms.every(({ matchExpressions = [] }) =>
      matchExpressions.some(({ key, operator, values = [] }) => operator === "In" && nodesWith(key, values).join() === name),
    );
    return claimRef && status?.phase !== "Released" && terms.length > 0 && isPinned ? [`${claimRef.namespace}/${claimRef.name}`] : [];
  });
}
