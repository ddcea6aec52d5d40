import { encodeJson } from "../../../../lib/base/json/index.ts";
import { fetchApi, fetchJson, Refused } from "../../api.ts";
import { sleep } from "../../parts/sleep.ts";
import { pluralize } from "../../parts/text.ts";
import type { KubeObject } from "../object.ts";

const AGAIN_MS = 5_000;
/** A disruption budget may hold a pod back for longer: the press of a button ends, and says so. */
const ROUNDS_MAX = 60;
const MIRROR = "kubernetes.io/config.mirror";
const [NOT_FOUND, TOO_MANY_REQUESTS] = [404, 429];

interface Left {
  /** Nothing would make them again elsewhere. */
  readonly alone: readonly KubeObject[];
  readonly moving: readonly KubeObject[];
}
const pathOf = ({ metadata: { name, namespace = "" } }: KubeObject): string => `/api/v1/namespaces/${namespace}/pods/${name}`;

/** Pods of the node that have to go: those of a DaemonSet and of the node itself belong there. */
async function podsOn(node: string): Promise<Left> {
  const selector = encodeURIComponent(`spec.nodeName=${node}`);
  const { items } = await fetchJson<{ readonly items: readonly KubeObject[] }>(`/api/v1/pods?fieldSelector=${selector}`);
  const controllerOf = ({ metadata }: KubeObject) => (metadata.ownerReferences ?? []).find(({ controller }) => controller === true);
  const guests = items.filter((pod) => pod.metadata.annotations?.[MIRROR] === undefined && controllerOf(pod)?.kind !== "DaemonSet");
  return {
    alone: guests.filter((pod) => controllerOf(pod) === undefined),
    moving: guests.filter((pod) => controllerOf(pod) !== undefined),
  };
}

/** Returns why it has to stay for now. */
async function evict(pod: KubeObject): Promise<string | undefined> {
  if (pod.metadata.deletionTimestamp !== undefined) return undefined;
  const { name, namespace } = pod.metadata;
  const body = encodeJson({ apiVersion: "policy/v1", kind: "Eviction", metadata: { name, namespace } });
  try {
    await fetchApi(`${pathOf(pod)}/eviction`, { method: "POST", body });
    return undefined;
  } catch (error) {
    if (error instanceof Refused && error.code === TOO_MANY_REQUESTS) return `${name}: ${error.message}`;
    if (error instanceof Refused && error.code === NOT_FOUND) return undefined;
    throw error;
  }
}

/** Moves the pods of a node elsewhere, as `kubectl drain` does, with respect for disruption budgets. What has no controller stays. Says what came of it. */
export async function drain(node: string): Promise<string> {
  let held: readonly string[] = [];
  for (let round = 0; round < ROUNDS_MAX; round++) {
    const { alone, moving } = await podsOn(node);
    if (moving.length === 0) return alone.length === 0 ? `${node} is drained` : `${node} is drained, but for ${staying(alone)}`;
    held = (await Promise.all(moving.map(evict))).filter((why) => why !== undefined);
    await sleep(AGAIN_MS);
  }
  throw new Error(`${node} is not drained yet. ${held[0] ?? "Its pods take long to end"}`);
}
const staying = (pods: readonly KubeObject[]): string => {
  const names = pods.map(({ metadata }) => metadata.name).join(", ");
  return `${pluralize(pods.length, "pod")} that nothing would make again: ${names}`;
};
