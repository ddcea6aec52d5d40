import type { PersistentVolume, PersistentVolumeClaim } from "../../../kube/api/index.ts";
import { getSelectedNode, isFolderVolume, type Place, storageBytesOf, volumeNameOf } from "./objects.ts";
import type { VolumeFolder } from "./volume-folder.ts";

// Trimast's built-in provisioner creates a local PersistentVolume for each PVC, like Rancher's local-path provisioner.
// It has two backends: one for real nodes, where a volume is a folder or a file on the node's disk, and one for
// simulated (hollow) nodes.

/** Creates, resizes and deletes the volumes of one or many nodes. */
export interface VolumeBackend {
  /** Returns the name of the volume's host, for use in events. */
  hostName(volume: PersistentVolume): string;
  /**
   * Returns whether this backend serves the node. `nodeName` is "" if the StorageClass binds immediately, before a node
   * is selected.
   */
  servesNode(nodeName: string): boolean;
  /**
   * Creates the storage for a PVC, and returns its `Place`: its path, and the node label for the PV's node affinity. If the
   * node can never provide the volume, the result is `{ impossible: reason }` instead.
   */
  create(claim: PersistentVolumeClaim): Promise<Place | { readonly impossible: string }>;
  /** Returns whether this backend created the volume. Other volumes are never deleted, regardless of the path in their PV. */
  ownsVolume(volume: PersistentVolume): boolean;
  /** Grows the volume to at least `bytes`. No disk space is reserved. */
  grow(volume: PersistentVolume, bytes: bigint): Promise<void>;
  remove(volume: PersistentVolume): Promise<void>;
  /** Adds the metadata file that links a volume to its PVC. Volumes that older Trimast versions created have none. */
  recordClaim(volume: PersistentVolume): Promise<void>;
}

/**
 * Returns the backend for real nodes. Each node keeps its volumes in one folder on its disk, and a `VolumeFolder` has the
 * operations on that folder. `findFolder` returns undefined if the node provides no volumes or is unreachable.
 */
export function nodeDiskBackend(findFolder: (nodeName: string) => VolumeFolder | undefined): VolumeBackend {
  const requireFolder = (nodeName: string): VolumeFolder => {
    const folder = findFolder(nodeName);
    if (folder === undefined) throw new Error(`node ${nodeName} is not ready`);
    return folder;
  };
  return {
    hostName: volumeNodeName,
    servesNode: (name) => findFolder(name) !== undefined,
    create: async (claim) => {
      const { metadata, spec } = claim;
      const nodeName = getSelectedNode(claim) ?? "";
      const request = {
        claim: `${metadata.namespace}/${metadata.name}`,
        bytes: storageBytesOf(spec.resources?.requests),
        // A block volume is stored as a disk image file, and any other volume as a directory.
        isBlockDevice: spec.volumeMode === "Block",
      };
      const created = await requireFolder(nodeName).create(volumeNameOf(claim), request);
      return "impossible" in created ? created : { path: created.path, label: [HOSTNAME_LABEL, nodeName] };
    },
    ownsVolume: (volume) => isFolderVolume(volume) && findFolder(volumeNodeName(volume)) !== undefined,
    grow: async (volume, bytes) => {
      if (volume.spec.volumeMode === "Block") await requireFolder(volumeNodeName(volume)).grow(volume.metadata.name, bytes);
    },
    recordClaim: async (volume) => {
      const { namespace, name } = volume.spec.claimRef ?? {};
      if (namespace !== undefined && name !== undefined)
        await requireFolder(volumeNodeName(volume)).recordClaim(volume.metadata.name, `${namespace}/${name}`);
    },
    remove: async (volume) => requireFolder(volumeNodeName(volume)).remove(volume.metadata.name),
  };
}
const HOSTNAME_LABEL = "kubernetes.io/hostname";
/** Returns the name of the one node that the volume's affinity selects. */
function volumeNodeName({ spec }: PersistentVolume): string {
  const terms = spec.nodeAffinity?.required?.nodeSelectorTerms ?? [];
  return terms.flatMap(({ matchExpressions = [] }) => matchExpressions).find(({ key }) => key === HOSTNAME_LABEL)?.values?.[0] ?? "";
}

const HOLLOW_ROOT = "/hollow";
/** Hollow nodes store nothing: a volume exists only as a PV, which pods on any hollow node can use. */
export const hollowVolumeBackend = (isHollowNodeName: (nodeName: string) => boolean): VolumeBackend => ({
  hostName: () => "hollow",
  servesNode: (name) => name === "" || isHollowNodeName(name),
  create: async (claim) => ({ path: `${HOLLOW_ROOT}/${volumeNameOf(claim)}`, label: ["trimast.dev/hollow", "true"] }),
  ownsVolume: ({ metadata, spec }) => spec.local?.path === `${HOLLOW_ROOT}/${metadata.name}`,
  grow: async () => {},
  remove: async () => {},
  recordClaim: async () => {},
});
