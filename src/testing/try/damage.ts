import { type Action, findRunningPods, type Item, idOf, parseBody, type Snapshot } from "../../faults/search/index.ts";
import { RESOURCES } from "../../kube/api/index.ts";
import type { Testbed } from "./testbed.ts";

// `trimast try` tests a controller by injecting faults. This file injects the faults that delete or modify a child object, which
// is an object or pod that the controller created and is expected to repair. It also has the fault that cordons all nodes.
// An `Item` is one stored API object, and a `Snapshot` holds all items by ID.

export type DamageAction = Extract<Action, { readonly do: "delete child" | "edit child" | "fail pod" | "evict pod" }>;
/** Records which action was applied to which child object. */
export interface ChildDamage {
  readonly action: DamageAction;
  readonly victim: Item;
}

/** A kubelet reports this status for a pod that it evicted for lack of memory. */
const EVICTED_STATUS = { status: { phase: "Failed", reason: "Evicted", conditions: [{ type: "Ready", status: "False" }] } };

function toApiPath(item: Item): string {
  const { apiVersion = "v1" } = parseBody(item);
  const [name, namespace] = item.name.split("/").reverse();
  const scope = namespace === undefined ? "" : `/namespaces/${namespace}`;
  return `/${apiVersion.includes("/") ? "apis" : "api"}/${apiVersion}${scope}/${item.resource.split(".")[0]}/${name}`;
}

/** Deletes or edits the child, or fails or evicts the pod. Returns undefined if this run has no such child. */
export async function damageChild(testbed: Testbed, action: DamageAction): Promise<ChildDamage | undefined> {
  const { history, events, cluster } = testbed;
  // The pod actions name no object. They target the first of the controller's running pods.
  const victim = "id" in action ? history.currentState.get(action.id) : findRunningPods(events, history.currentState)[0];
  if (victim === undefined) return undefined;
  const path = toApiPath(victim);
  const patch = { method: "PATCH", contentType: "application/merge-patch+json" } as const;
  if (action.do === "fail pod") await cluster.client.json({ ...patch, path: `${path}/status`, body: EVICTED_STATUS });
  else if (action.do === "edit child")
    await cluster.client.json({ ...patch, path, body: { [action.path[0]]: { [action.path[1]]: action.value } } });
  else await cluster.client.json({ method: "DELETE", path });
  testbed.recordDisruption(`${action.do}: ${idOf(victim)}`);
  return { action, victim };
}

/**
 * Returns the state in which to look for the controller's repair. It omits the damaged child, because a failed or terminating object may
 * linger, and must not be mistaken for its replacement.
 */
export function withoutDamagedObject(state: Snapshot, { action, victim }: ChildDamage): Snapshot {
  // An edited child is repaired in place.
  if (action.do === "edit child") return state;
  const current = state.get(idOf(victim));
  const isLingering = current !== undefined && parseBody(current).metadata?.uid === parseBody(victim).metadata?.uid;
  return isLingering ? new Map([...state].filter(([, item]) => item !== current)) : state;
}

export async function cordonNodes(testbed: Testbed, unschedulable: boolean): Promise<void> {
  for (const { name } of [...testbed.history.currentState.values()].filter(({ resource }) => resource === "nodes"))
    await testbed.cluster.client.resource(RESOURCES.nodes).patch(name, "merge", { spec: { unschedulable } });
  testbed.recordDisruption(unschedulable ? "all nodes are cordoned" : "all nodes are uncordoned");
}
