import type { ClientEvent } from "../table/index.ts";
import { selectReconcileWrites, toSnapshotId, type Write } from "./baseline.ts";
import { parseItem } from "./fields.ts";
import { isReady } from "./readiness.ts";
import { type Item, idOf, isPlainKey, type Snapshot } from "./types.ts";

// Finds the objects and pods that the controller under test has created, given its recorded requests and a snapshot of the cluster.

const OWNER_DEPTH_MAX = 5;

interface ObjectBody {
  readonly apiVersion?: string;
  readonly immutable?: boolean;
  readonly metadata?: { readonly uid?: string; readonly ownerReferences?: readonly { readonly uid: string }[] };
  readonly spec?: { readonly replicas?: unknown };
  readonly data?: Readonly<Record<string, string>>;
}

/** A key that was written through the etcd API is not a Kubernetes object, so its body is empty. */
export const parseBody = (item: Item): ObjectBody => (isPlainKey(item) ? {} : (parseItem(item) as ObjectBody));

export const hasOwner = (item: Item | undefined): boolean => item !== undefined && parseBody(item).metadata?.ownerReferences !== undefined;

/** Returns the IDs of the API objects that the controller created, such as "deployments.apps/default/web". */
export function idsCreatedBy(events: readonly ClientEvent[], snapshot: Snapshot): ReadonlySet<string> {
  const isCreation = ({ verb, resource }: Write, id: string): boolean => {
    // Server-side apply creates objects with a patch request. As a heuristic, a patched object counts as created by the controller if it
    // has an owner. Pods count only if there was a create request.
    if (verb === "patch") return resource !== "pods" && hasOwner(snapshot.get(id));
    return verb === "create";
  };

  const writes = selectReconcileWrites(events).filter(({ side, subresource }) => side === "api" && subresource === "");
  return new Set(
    writes.flatMap((write) => write.changed.map(({ name }) => toSnapshotId(write, name)).filter((id) => isCreation(write, id))),
  );
}

/** Returns the running pods that the controller created, directly or through another controller. Pods of Jobs are left out. */
export function findRunningPods(events: readonly ClientEvent[], snapshot: Snapshot): readonly Item[] {
  const createdIds = idsCreatedBy(events, snapshot);
  const runningPods = [...snapshot.values()].filter((item) => item.resource === "pods" && isReady(item));
  return runningPods.filter((pod) => {
    const podAndOwners = findOwnerChain(pod, snapshot);
    const belongsToJob = podAndOwners.some(({ resource }) => resource === "jobs.batch");
    return !belongsToJob && podAndOwners.some((item) => createdIds.has(idOf(item)));
  });
}

/** Returns the item followed by its chain of owners. */
export function findOwnerChain(item: Item, snapshot: Snapshot, depth = 0): readonly Item[] {
  if (depth >= OWNER_DEPTH_MAX) return [item];
  const ownerUid = parseBody(item).metadata?.ownerReferences?.[0]?.uid;
  if (!ownerUid) return [item];

  // The substring search avoids parsing every object.
  const owner = [...snapshot.values()].find((other) => other.text.includes(ownerUid) && parseBody(other).metadata?.uid === ownerUid);
  return owner === undefined ? [item] : [item, ...findOwnerChain(owner, snapshot, depth + 1)];
}
