import type { CSIDriver, CSINode, CSIStorageCapacity, StorageClass } from "../../../kube/api/index.ts";
import { limitedInPod, MIGRATED_PLUGINS } from "../../../kube/csi/translation/index.ts";
import { compareQuantities, type KubeObject, parseQuantity } from "../../../kube/meta/index.ts";
import { claimsOf, conflicts, type PodInfo, placesOf } from "../cycle/index.ts";
import { areSame, type ClusterEvent, type EventOf, type StorageKind } from "./events.ts";

type Storage = EventOf<"storage">;
const isNodePlace = (event: ClusterEvent): boolean =>
  event.kind === "nodeAdded" || (event.kind === "nodeChanged" && event.aspects.has("labels"));
const uses = (pod: PodInfo, { metadata }: KubeObject): boolean =>
  metadata.namespace === pod.namespace && claimsOf(pod).some(({ name }) => name === metadata.name);
const annotation = (object: KubeObject | undefined, name: string): string => object?.metadata.annotations?.[name] ?? "";

/** By kind of object: whether its change can give the pod's claims a volume. */
const BINDS: Readonly<Record<StorageKind, (event: Storage, pod: PodInfo) => boolean>> = {
  persistentvolumes: () => true,
  persistentvolumeclaims: ({ object }, pod) => uses(pod, object),
  storageclasses: ({ object, old }) =>
    old === undefined ||
    !areSame((object as unknown as StorageClass).allowedTopologies, (old as unknown as StorageClass).allowedTopologies),
  csinodes: ({ object, old }) => old === undefined || annotation(object, MIGRATED_PLUGINS) !== annotation(old, MIGRATED_PLUGINS),
  csidrivers: ({ object, old }) => old !== undefined && tracksCapacity(old) && !tracksCapacity(object),
  csistoragecapacities: ({ object, old }) => old === undefined || hasGrown(old, object),
};
const tracksCapacity = (driver: KubeObject): boolean => (driver as unknown as CSIDriver).spec.storageCapacity === true;
function hasGrown(old: KubeObject, now: KubeObject): boolean {
  const [was, is] = [old, now].map((one) => {
    const { capacity, maximumVolumeSize } = one as unknown as CSIStorageCapacity;
    return maximumVolumeSize ?? capacity;
  });
  return is !== undefined && (was === undefined || compareQuantities(parseQuantity(is), parseQuantity(was)) > 0);
}
export const bindingHint = (event: ClusterEvent, pod: PodInfo): boolean =>
  event.kind === "storage" ? BINDS[event.of](event, pod) : isNodePlace(event);

export function zoneHint(event: ClusterEvent, pod: PodInfo): boolean {
  if (event.kind !== "storage") return isNodePlace(event);
  const { of, object, old } = event;
  if (of === "persistentvolumeclaims") return uses(pod, object);
  if (of === "persistentvolumes") return old === undefined || !areSame(placesOf(old), placesOf(object));
  return of === "storageclasses" && old === undefined && (object as unknown as StorageClass).volumeBindingMode === "WaitForFirstConsumer";
}

/** A pod that leaves frees disks that only one node may have, and claims that only one pod may use. */
export function restrictionsHint(event: ClusterEvent, pod: PodInfo): boolean {
  if (event.kind === "storage") return event.of === "persistentvolumeclaims" && event.old === undefined && uses(pod, event.object);
  if (event.kind !== "podGone") return event.kind === "nodeAdded";
  const other = event.pod;
  if (other.namespace !== pod.namespace) return false;
  const names = new Set(claimsOf(other).map(({ name }) => name));
  return conflicts(pod, other) || claimsOf(pod).some(({ name }) => names.has(name));
}

/** Claims, or disks that the pod names itself and a driver attaches. */
const hasAttachable = (pod: PodInfo): boolean =>
  claimsOf(pod).length > 0 || (pod.spec.volumes ?? []).some((volume) => limitedInPod(volume) !== undefined);
export function limitsHint(event: ClusterEvent, pod: PodInfo): boolean {
  if (event.kind === "detached") return hasAttachable(pod);
  if (event.kind === "podGone") return hasAttachable(event.pod);
  if (event.kind !== "storage") return false;
  const { of, object, old } = event;
  if (of === "persistentvolumeclaims") return old === undefined && uses(pod, object);
  if (of === "csidrivers") return old !== undefined && mustBeInstalled(old) && !mustBeInstalled(object);
  return of === "csinodes" && (old === undefined || isRaised(limitsOf(old), limitsOf(object)));
}
const mustBeInstalled = (driver: KubeObject): boolean => (driver as unknown as CSIDriver).spec.preventPodSchedulingIfMissing === true;
const limitsOf = (node: KubeObject): ReadonlyMap<string, number> =>
  new Map(((node as unknown as CSINode).spec.drivers ?? []).map(({ name, allocatable }) => [name, Number(allocatable?.count ?? 0)]));
/** A newly installed driver counts too, even without a limit, because a pod may wait for it. */
const isRaised = (was: ReadonlyMap<string, number>, is: ReadonlyMap<string, number>): boolean =>
  [...is].some(([driver, count]) => count > (was.get(driver) ?? -1));
