import type { ApiObject } from "../../../kube/client/index.ts";

export const CLAIM_FINALIZER = "kubernetes.io/pvc-protection";
export const VOLUME_FINALIZER = "kubernetes.io/pv-protection";
export const CLASS_FINALIZER = "kubernetes.io/vac-protection";

/**
 * The finalizers that an object should have; undefined if they are correct. Live objects get them back; objects that are deleted and unused
 * lose them.
 */
export function plan({ metadata }: ApiObject, finalizer: string, isUsed: () => boolean): readonly string[] | undefined {
  const { finalizers = [] } = metadata;
  const isHeld = finalizers.includes(finalizer);
  if (!metadata.deletionTimestamp) return isHeld ? undefined : [...finalizers, finalizer];
  return isHeld && !isUsed() ? finalizers.filter((f) => f !== finalizer) : undefined;
}
