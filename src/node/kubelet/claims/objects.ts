import type { PersistentVolume, PersistentVolumeClaim, StorageClass } from "../../../kube/api/index.ts";
import { asWhole, parseQuantity } from "../../../kube/meta/index.ts";
import { isVolumePath } from "./folder/index.ts";

/** The provisioner: a node makes the volumes in a folder of its own. */
export const PROVISIONER = "trimast.dev/node-folder";
const PROVISIONED_BY = "pv.kubernetes.io/provisioned-by";
const WANTED_FROM = "volume.kubernetes.io/storage-provisioner";
const SELECTED_NODE = "volume.kubernetes.io/selected-node";
const DEFAULT_CLASS = "storageclass.kubernetes.io/is-default-class";

type ClassTemplate = Pick<StorageClass, "provisioner" | "reclaimPolicy" | "volumeBindingMode"> & { readonly metadata: object };
/** The name that most manifests expect. A folder is made where the first pod of a claim runs. */
export const STANDARD_CLASS: ClassTemplate = {
  metadata: { name: "standard", annotations: { [DEFAULT_CLASS]: "true" } },
  provisioner: PROVISIONER,
  reclaimPolicy: "Delete",
  volumeBindingMode: "WaitForFirstConsumer",
};
/** Nothing is stored on hollow nodes, so a claim need not wait for the place of its pod. */
export const HOLLOW_CLASS: ClassTemplate = { ...STANDARD_CLASS, volumeBindingMode: "Immediate" };
export const isOwnClass = ({ metadata, provisioner }: StorageClass): boolean => metadata.name === "standard" && provisioner === PROVISIONER;
export const isHollowClass = (found: StorageClass): boolean => isOwnClass(found) && found.volumeBindingMode === "Immediate";

export const storageBytesOf = (amounts: Readonly<Record<string, string>> | undefined): bigint =>
  asWhole(parseQuantity(amounts?.["storage"] ?? "0"));
/** Returns the strategic merge patch for the status of a resized PVC, like MarkFSResizeFinished in Kubernetes' pkg/volume/util. */
export const resizedStatusPatch = (storage: string | undefined): object => ({
  capacity: { storage },
  allocatedResourceStatuses: { storage: null },
  conditions: ["Resizing", "FileSystemResizePending", "ControllerResizeError", "NodeResizeError"].map((type) => ({
    type,
    $patch: "delete",
  })),
});

/** For which node a claim needs a volume from here; "": its class does not wait for the pod's. Undefined: it needs none. */
export function getSelectedNode({ metadata, spec }: PersistentVolumeClaim): string | undefined {
  const { annotations = {}, deletionTimestamp } = metadata;
  if (annotations[WANTED_FROM] !== PROVISIONER || deletionTimestamp !== undefined || spec.volumeName) return undefined;
  return annotations[SELECTED_NODE] ?? "";
}
/** Whether a volume that a node made is no longer needed. */
export const isReleased = ({ metadata, spec, status }: PersistentVolume): boolean =>
  metadata.annotations?.[PROVISIONED_BY] === PROVISIONER &&
  metadata.deletionTimestamp === undefined &&
  spec.persistentVolumeReclaimPolicy === "Delete" &&
  status?.phase === "Released";

/** Whether a node made the volume, in its own folder. Local volumes that people made have other paths. */
export const isFolderVolume = ({ metadata, spec }: PersistentVolume): boolean =>
  metadata.annotations?.[PROVISIONED_BY] === PROVISIONER && isVolumePath(spec.local?.path ?? "", metadata.name);

export const volumeNameOf = ({ metadata }: PersistentVolumeClaim): string => `pvc-${metadata.uid}`;

/** Where a volume is, and the label of the nodes whose pods can use it. */
export interface Place {
  readonly path: string;
  readonly label: readonly [key: string, value: string];
}
export function volumeFor(claim: PersistentVolumeClaim, storageClass: StorageClass, { path, label: [key, value] }: Place) {
  const { name, namespace, uid } = claim.metadata;
  return {
    metadata: { name: volumeNameOf(claim), annotations: { [PROVISIONED_BY]: PROVISIONER } },
    spec: {
      capacity: { storage: claim.spec.resources?.requests?.["storage"] ?? "0" },
      accessModes: claim.spec.accessModes,
      claimRef: { apiVersion: "v1", kind: "PersistentVolumeClaim", name, namespace, uid },
      persistentVolumeReclaimPolicy: storageClass.reclaimPolicy ?? "Delete",
      storageClassName: claim.spec.storageClassName,
      volumeMode: claim.spec.volumeMode ?? "Filesystem",
      local: { path },
      nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [{ key, operator: "In", values: [value] }] }] } },
    },
  };
}
