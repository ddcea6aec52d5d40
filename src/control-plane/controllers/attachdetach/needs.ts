import {
  type CSIDriver,
  type PersistentVolume,
  type PersistentVolumeClaim,
  type PersistentVolumeSpec,
  type Pod,
  RESOURCES,
  type Volume,
  type VolumeAttachment,
} from "../../../kube/api/index.ts";
import { controllerOf, type Informer, type InformerFactory } from "../../../kube/client/index.ts";
import { uniqueName, type VolumeOfDriver } from "../../../kube/csi/names/index.ts";
import { volumeInPod, volumeOfDriver } from "../../../kube/csi/translation/index.ts";
import { claimOf, indexClaims, indexNodes } from "../shared/indexes.ts";
import { isBeingDeleted, isOver } from "../shared/pods.ts";

/** A volume that a driver has to attach to a node before its pods can use it. */
export interface AttachedVolume extends VolumeOfDriver {
  /** Kubernetes' name for it in the status of nodes. */
  readonly unique: string;
  /** Name of the PersistentVolume, or of the pod's volume. */
  readonly name: string;
  readonly modes: PersistentVolumeSpec["accessModes"];
  readonly source: VolumeAttachment["spec"]["source"];
}

/** No container runs any more, or will. */
function isTerminated(pod: Pod): boolean {
  const { initContainerStatuses = [], containerStatuses = [], ephemeralContainerStatuses = [] } = pod.status ?? {};
  const all = [...initContainerStatuses, ...containerStatuses, ...ephemeralContainerStatuses];
  return isOver(pod) || (isBeingDeleted(pod) && all.every(({ state }) => state?.terminated !== undefined || state?.waiting !== undefined));
}

/** Most pods have none of these: their changes are no work. */
export const mayNeedAttachment = (pod: Pod): boolean =>
  (pod.spec.volumes ?? []).some(
    (volume) => claimOf(pod, volume) !== undefined || volumeInPod(volume, pod.metadata.namespace ?? "") !== undefined,
  );

/** Which volumes the pods of a node need attached. */
export class VolumeNeeds {
  readonly pods: Informer<Pod>;
  readonly claims: Informer<PersistentVolumeClaim>;
  readonly volumes: Informer<PersistentVolume>;
  readonly #drivers: Informer<CSIDriver>;
  /** By a pod's uid and volume: a pod keeps what it has when its claim is lost or removed by force. */
  readonly #known = new Map<string, Map<string, AttachedVolume>>();

  constructor(informers: InformerFactory) {
    this.pods = indexClaims(indexNodes(informers.of<Pod>(RESOURCES.pods)));
    this.claims = informers.of<PersistentVolumeClaim>(RESOURCES.persistentVolumeClaims);
    this.volumes = informers.of<PersistentVolume>(RESOURCES.persistentVolumes);
    this.#drivers = informers.of<CSIDriver>(RESOURCES.csiDrivers);
    this.volumes.addIndex("unique", (volume) => {
      const found = fromVolume(volume);
      return found === undefined ? [] : [found.unique];
    });
  }

  /** Pods that need a volume on a node, by its unique name. */
  on(nodeName: string): ReadonlyMap<string, { readonly volume: AttachedVolume; readonly pods: readonly Pod[] }> {
    const needs = new Map<string, { readonly volume: AttachedVolume; readonly pods: Pod[] }>();
    for (const pod of this.pods.lister.by("node", nodeName).filter(mayNeedAttachment)) {
      for (const volume of this.#of(pod)) {
        const need = needs.get(volume.unique) ?? { volume, pods: [] };
        need.pods.push(pod);
        needs.set(volume.unique, need);
      }
    }
    return needs;
  }
  forget(pod: Pod): void {
    this.#known.delete(pod.metadata.uid);
  }
  /** Names of the nodes whose pods use a claim. */
  nodesOf(claimKey: string): readonly string[] {
    return this.pods.lister.by("claim", claimKey).flatMap(({ spec }) => spec.nodeName || []);
  }

  #of(pod: Pod): readonly AttachedVolume[] {
    if (isTerminated(pod)) return [];
    const { uid } = pod.metadata;
    const known = this.#known.get(uid) ?? new Map<string, AttachedVolume>();
    for (const volume of pod.spec.volumes ?? []) {
      const found = this.#find(pod, volume);
      if (found !== undefined) known.set(volume.name, found);
    }
    if (known.size > 0) this.#known.set(uid, known);
    return [...known.values()].filter(({ driver }) => this.#drivers.lister.get(driver)?.spec.attachRequired !== false);
  }
  #find(pod: Pod, volume: Volume): AttachedVolume | undefined {
    const { namespace = "", uid } = pod.metadata;
    const claimName = claimOf(pod, volume);
    if (claimName === undefined) return fromPod(volume, namespace);
    const claim = this.claims.lister.named(namespace, claimName);
    if (claim?.status?.phase !== "Bound" || (volume.ephemeral !== undefined && controllerOf(claim)?.uid !== uid)) return undefined;
    const bound = this.volumes.lister.get(claim.spec.volumeName ?? "");
    return bound?.spec.claimRef?.uid === claim.metadata.uid ? fromVolume(bound) : undefined;
  }
}

/** undefined: no driver's, or one that lives in a pod and is not attached. */
function fromPod(volume: Volume, namespace: string): AttachedVolume | undefined {
  const spec = volumeInPod(volume, namespace);
  return spec && fromSpec(volume.name, spec, { inlineVolumeSpec: spec });
}
export function fromVolume(volume: PersistentVolume): AttachedVolume | undefined {
  const { name } = volume.metadata;
  return fromSpec(name, volumeOfDriver(volume).spec, { persistentVolumeName: name });
}
export function fromSpec(
  name: string,
  { csi, accessModes }: PersistentVolumeSpec,
  source: AttachedVolume["source"],
): AttachedVolume | undefined {
  if (csi === undefined) return undefined;
  const of = { driver: csi.driver, handle: csi.volumeHandle };
  return { ...of, unique: uniqueName(of), name, modes: accessModes, source };
}
