import type { PersistentVolume, PersistentVolumeClaim, StorageClass } from "../../../../kube/api/index.ts";
import type { KubeObject } from "../../../../kube/meta/index.ts";
import type { Cluster } from "../cluster.ts";
import type { PodInfo } from "../pod-info.ts";
import type { Labels } from "../shapes.ts";

export type Claim = KubeObject & PersistentVolumeClaim;
export type Volume = KubeObject & PersistentVolume;

export const asClaim = (object: KubeObject | undefined): Claim | undefined => object as Claim | undefined;
export const asVolume = (object: KubeObject | undefined): Volume | undefined => object as Volume | undefined;
export const asClass = (object: KubeObject | undefined): (KubeObject & StorageClass) | undefined =>
  object as (KubeObject & StorageClass) | undefined;

/** A pod's use of a claim; `isOwn`: made for this pod by its ephemeral volume. */
interface ClaimUse {
  readonly name: string;
  readonly isOwn: boolean;
}
export function claimsOf(pod: PodInfo): readonly ClaimUse[] {
  const uses: ClaimUse[] = [];
  for (const volume of pod.spec.volumes ?? []) {
    if (volume.persistentVolumeClaim) uses.push({ name: volume.persistentVolumeClaim.claimName, isOwn: false });
    else if (volume.ephemeral) uses.push({ name: `${pod.name}-${volume.name}`, isOwn: true });
  }
  return uses;
}
export const claimObjects = (pod: PodInfo, cluster: Cluster): readonly Claim[] =>
  claimsOf(pod)
    .map(({ name }) => asClaim(cluster.objects.claim(pod.namespace, name)))
    .filter((c): c is Claim => c !== undefined);

/** One of the class's allowed topologies is the node's; none named: any is. */
export function isAllowed(allowed: StorageClass["allowedTopologies"], labels: Labels): boolean {
  if (allowed === undefined || allowed.length === 0) return true;
  return allowed.some((t) => (t.matchLabelExpressions ?? []).every((e) => e.values.includes(labels[e.key] ?? "\0")));
}
