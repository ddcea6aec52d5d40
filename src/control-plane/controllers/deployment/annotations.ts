import type { Deployment, ReplicaSet } from "../../../kube/api/index.ts";

export const REVISION = "deployment.kubernetes.io/revision";
export const ROLLBACK_TO = "deprecated.deployment.rollback.to";
const REVISION_HISTORY = "deployment.kubernetes.io/revision-history";
const DESIRED_REPLICAS = "deployment.kubernetes.io/desired-replicas";
const MAX_REPLICAS = "deployment.kubernetes.io/max-replicas";
/** About 100 revisions. */
const HISTORY_CHARACTERS_MAX = 2_000;
/** Annotations of a deployment that say nothing of its replica sets. */
const NOT_COPIED: ReadonlySet<string> = new Set([
  "kubectl.kubernetes.io/last-applied-configuration",
  REVISION,
  REVISION_HISTORY,
  DESIRED_REPLICAS,
  MAX_REPLICAS,
  ROLLBACK_TO,
]);
type Annotations = Readonly<Record<string, string>>;

const asCount = (text: string | undefined): number | undefined =>
  text !== undefined && /^\d{1,10}$/.test(text) && Number(text) < 2 ** 31 ? Number(text) : undefined;
/** 64 bits: people and tools write revisions of their own. */
export const asRevision = (text: string | undefined): bigint | undefined =>
  text !== undefined && /^-?\d{1,19}$/.test(text) && BigInt.asIntN(64, BigInt(text)) === BigInt(text) ? BigInt(text) : undefined;
export const revisionOf = (set: ReplicaSet): bigint => asRevision(set.metadata.annotations?.[REVISION]) ?? 0n;
export const desiredOf = (set: ReplicaSet): number | undefined => asCount(set.metadata.annotations?.[DESIRED_REPLICAS]);
export const maxOf = (set: ReplicaSet): number | undefined => asCount(set.metadata.annotations?.[MAX_REPLICAS]);
export const maxRevision = (sets: readonly ReplicaSet[]): bigint =>
  sets.map(revisionOf).reduce((max, revision) => (revision > max ? revision : max), 0n);

export const replicasAnnotations = (desired: number, max: number): Annotations => ({
  [DESIRED_REPLICAS]: String(desired),
  [MAX_REPLICAS]: String(max),
});
export const hasReplicasAnnotations = (set: ReplicaSet, desired: number, max: number): boolean =>
  set.metadata.annotations?.[DESIRED_REPLICAS] === String(desired) && set.metadata.annotations?.[MAX_REPLICAS] === String(max);

/** The current set's annotations: the deployment's, and its number in the history. */
export function currentAnnotations(deployment: Deployment, given: Annotations, revision: bigint): Annotations {
  const annotations: Record<string, string> = { ...given };
  for (const [key, value] of Object.entries(deployment.metadata.annotations ?? {})) if (!NOT_COPIED.has(key)) annotations[key] = value;
  const old = given[REVISION];
  const oldNumber = old === undefined || old === "" ? 0n : asRevision(old);
  if (oldNumber === undefined || oldNumber >= revision) return annotations;
  annotations[REVISION] = String(revision);
  if (old !== undefined) annotations[REVISION_HISTORY] = history(given[REVISION_HISTORY] ?? "", old);
  return annotations;
}
/** A rollback restores the annotations that were copied to the set, such as the cause of its change. */
export const restoredAnnotations = (own: Annotations, set: ReplicaSet): Annotations =>
  Object.fromEntries([
    ...Object.entries(own).filter(([key]) => NOT_COPIED.has(key)),
    ...Object.entries(set.metadata.annotations ?? {}).filter(([key]) => !NOT_COPIED.has(key)),
  ]);
/** Removes the oldest revisions if the list is too long. */
function history(before: string, revision: string): string {
  const numbers = before === "" ? [revision] : [...before.split(","), revision];
  while (numbers.length > 1 && numbers.join(",").length > HISTORY_CHARACTERS_MAX) numbers.shift();
  return numbers.join(",");
}
