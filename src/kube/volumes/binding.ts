import type { PersistentVolume, PersistentVolumeClaim } from "../api/index.ts";

export const BOUND_BY_CONTROLLER = "pv.kubernetes.io/bound-by-controller";
export const BIND_COMPLETED = "pv.kubernetes.io/bind-completed";
export const PROVISIONED_BY = "pv.kubernetes.io/provisioned-by";
/** The scheduler's choice, for claims that wait for their first pod. */
export const SELECTED_NODE = "volume.kubernetes.io/selected-node";
const OLD_CLASS = "volume.beta.kubernetes.io/storage-class";

export const classOf = (object: PersistentVolume | PersistentVolumeClaim): string =>
  object.metadata.annotations?.[OLD_CLASS] ?? object.spec.storageClassName ?? "";
export const hasClass = (claim: PersistentVolumeClaim): boolean =>
  claim.metadata.annotations?.[OLD_CLASS] !== undefined || claim.spec.storageClassName !== undefined;

/** The volume is this claim's, or kept for it: then its reference has no uid yet. */
export function isFor({ spec }: PersistentVolume, { metadata }: PersistentVolumeClaim): boolean {
  const ref = spec.claimRef;
  return ref !== undefined && ref.name === metadata.name && ref.namespace === metadata.namespace && (!ref.uid || ref.uid === metadata.uid);
}

/** Both sides name each other: the data is the claim's. */
export const isBound = ({ metadata, spec }: PersistentVolumeClaim): boolean =>
  Boolean(spec.volumeName) && metadata.annotations?.[BIND_COMPLETED] !== undefined;

/** The volume with its claim's whole reference; undefined when it has that. */
export function boundVolume(volume: PersistentVolume, claim: PersistentVolumeClaim): PersistentVolume | undefined {
  const { name, namespace, uid, resourceVersion } = claim.metadata;
  if (isFor(volume, claim) && volume.spec.claimRef?.uid === uid) return undefined;
  const claimRef = { apiVersion: "v1", kind: "PersistentVolumeClaim", namespace: namespace ?? "", name, uid, resourceVersion };
  // A volume that a user reserved for the claim keeps that reservation when it is released.
  const annotations = isFor(volume, claim) ? volume.metadata.annotations : { ...volume.metadata.annotations, [BOUND_BY_CONTROLLER]: "yes" };
  return { ...volume, metadata: { ...volume.metadata, ...(annotations && { annotations }) }, spec: { ...volume.spec, claimRef } };
}

export function unboundVolume(volume: PersistentVolume): PersistentVolume {
  const { [BOUND_BY_CONTROLLER]: byController, ...annotations } = volume.metadata.annotations ?? {};
  const { claimRef, ...spec } = volume.spec;
  if (byController !== undefined) return { ...volume, metadata: { ...volume.metadata, annotations }, spec };
  const { uid: _, ...kept } = claimRef ?? {};
  return { ...volume, spec: { ...spec, claimRef: kept } };
}
