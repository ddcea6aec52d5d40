import type { PersistentVolume, PersistentVolumeClaim } from "../../../kube/api/index.js";
import { bytesOf, isFolderVolume, type Place, volumeNameOf, wantedNode } from "./objects.js";
import type { VolumeFolder } from "./volume-folder.js";

// Trimast's built-in provisioner creates a local PersistentVolume for each PVC, like Rancher's local-path provisioner.
// It has two backends: one for real nodes, where a volume is a folder or a file on the node's disk, and one for
// simulated (hollow) nodes.

/** Creates, resizes and deletes the volumes of one or many nodes. */
export interface VolumeBackend {
  /** Returns the name of the volume's host, for use in events. */
  hostOf(volume: PersistentVolume): string;
  /** Returns whether this backend serves the node. The name is "" if the PVC's class binds before a node is selected. */
  has(nodeName: string): boolean;
  /** Creates the storage for a PVC. `impossible` is the reason why this node can never provide it. */
  make(claim: PersistentVolumeClaim): Promise<Place | { readonly impossible: string }>;
  /** Returns whether this backend created the volume. No other volume is removed, whatever path its PV names. */
  made(volume: PersistentVolume): boolean;
  /** Grows the volume to at least `bytes`. No disk space is reserved. */
  grow(volume: PersistentVolume, bytes: bigint): Promise<void>;
  remove(volume: PersistentVolume): Promise<void>;
  /** Records the PVC of a volume that an earlier release created without that record. */
  note(volume: PersistentVolume): Promise<void>;
}

/**
 * Returns the backend for real nodes. `findFolder` returns undefined for a node that has no volume folder or is
 * unreachable.
 */
export function nodePlaces(folderOf: (nodeName: string) => VolumeFolder | undefined): VolumeBackend {
  const requireFolder = (nodeName: string): VolumeFolder => {
    const folder = folderOf(nodeName);
    if (folder === undefined) throw new Error(`node ${nodeName} is not ready`);
    return folder;
  };
  return {
    hostOf: nodeOf,
    has: (name) => folderOf(name) !== undefined,
    make: async (claim) => {
      const { metadata, spec } = claim;
      const nodeName = wantedNode(claim) ?? "";
      const request = {
        claim: `${metadata.namespace}/${metadata.name}`,
        bytes: bytesOf(spec.resources?.requests),
        isDisk: spec.volumeMode === "Block",
      };
      const made = await requireFolder(nodeName).make(volumeNameOf(claim), request);
      return "impossible" in made ? made : { path: made.path, label: [HOSTNAME, nodeName] };
    },
    made: (volume) => isFolderVolume(volume) && folderOf(nodeOf(volume)) !== undefined,
    grow: async (volume, bytes) => {
      if (volume.spec.volumeMode === "Block") await requireFolder(nodeOf(volume)).grow(volume.metadata.name, bytes);
    },
    note: async (volume) => {
      const { namespace, name } = volume.spec.claimRef ?? {};
      if (namespace !== undefined && name !== undefined)
        await requireFolder(nodeOf(volume)).note(volume.metadata.name, `${namespace}/${name}`);
    },
    remove: async (volume) => requireFolder(nodeOf(volume)).remove(volume.metadata.name),
  };
}
const HOSTNAME = "kubernetes.io/hostname";
/** Returns the name of the one node that the volume's affinity selects. */
function nodeOf({ spec }: PersistentVolume): string {
  const terms = spec.nodeAffinity?.required?.nodeSelectorTerms ?? [];
  return terms.flatMap(({ matchExpressions = [] }) => matchExpressions).find(({ key }) => key === HOSTNAME)?.values?.[0] ?? "";
}

const HOLLOW_ROOT = "/hollow";
/** Hollow nodes store nothing: a volume exists only as a PV, which pods on any hollow node can use. */
export const hollowPlaces = (isOwn: (nodeName: string) => boolean): VolumeBackend => ({
  hostOf: () => "hollow",
  has: (name) => name === "" || isOwn(name),
  make: async (claim) => ({ path: `${HOLLOW_ROOT}/${volumeNameOf(claim)}`, label: ["trimast.dev/hollow", "true"] }),
  made: ({ metadata, spec }) => spec.local?.path === `${HOLLOW_ROOT}/${metadata.name}`,
  grow: async () => {},
  remove: async () => {},
  note: async () => {},
});
