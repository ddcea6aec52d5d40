// `trimast try` compares the cluster's state after an injected fault with its state in a run without faults. This file
// identifies data that only records how a state was reached, such as rollout counters. A fault may change that data
// harmlessly, so the comparison ignores it. A `Snapshot` is a map that holds such a state, with one `Item` for each object.
import { parseItem } from "./fields.ts";
import type { Item, Snapshot } from "./types.ts";

interface ObjectBody {
  readonly metadata?: { readonly ownerReferences?: readonly { readonly kind?: string }[] };
  readonly spec?: { readonly replicas?: number };
  readonly status?: { readonly replicas?: number };
}

/** Kubernetes' controllers count rollouts in these fields. */
const ROLLOUT_COUNTERS = new Set([
  "metadata.annotations.deployment.kubernetes.io/revision",
  "metadata.annotations.deployment.kubernetes.io/revision-history",
  "metadata.annotations.deprecated.daemonset.template.generation",
  "metadata.labels.pod-template-generation",
]);
export const isRolloutCounter = (path: string): boolean => ROLLOUT_COUNTERS.has(path);

/** Returns whether the item only keeps a pod template for rollbacks: a ControllerRevision, or a Deployment's empty ReplicaSet. */
function isOldPodTemplate(item: Item): boolean {
  if (item.resource === "controllerrevisions.apps") return true;
  if (item.resource !== "replicasets.apps") return false;
  const { metadata, spec, status } = parseItem(item) as ObjectBody;
  return spec?.replicas === 0 && !status?.replicas && metadata?.ownerReferences?.[0]?.kind === "Deployment";
}

export const withoutOldPodTemplates = (snapshot: Snapshot): Snapshot =>
  new Map([...snapshot].filter(([, item]) => !isOldPodTemplate(item)));
