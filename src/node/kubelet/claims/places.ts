import type { PersistentVolume, PersistentVolumeClaim } from "../../../kube/api/index.js";
import { bytesOf, isFolderVolume, type Place, volumeNameOf, wantedNode } from "./objects.js";
import type { VolumeFolder } from "./volume-folder.js";

/** Where the volumes of one or many nodes are made. */
export interface Places {
  /** For events. */
  hostOf(volume: PersistentVolume): string;
  /** "": no node was chosen, since the claim's class does not wait for one. */
  has(nodeName: string): boolean;
  make(claim: PersistentVolumeClaim): Promise<Place | { readonly impossible: string }>;
  /** Whether `make` made it here: whatever path an object names, nothing else is removed. */
  made(volume: PersistentVolume): boolean;
  /** Grows the volume to at least `bytes`. Like `make`, it reserves no disk space. */
  grow(volume: PersistentVolume, bytes: bigint): Promise<void>;
  remove(volume: PersistentVolume): Promise<void>;
  /** Writes down whose volume it is, for one that an earlier release made. */
  note(volume: PersistentVolume): Promise<void>;
}

/** Places volumes on the disks of nodes. `folderOf` returns undefined for a node that has no volume folder or is unreachable. */
export function nodePlaces(folderOf: (nodeName: string) => VolumeFolder | undefined): Places {
  const folderOn = (nodeName: string): VolumeFolder => {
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
      const wanted = {
        claim: `${metadata.namespace}/${metadata.name}`,
        bytes: bytesOf(spec.resources?.requests),
        isDisk: spec.volumeMode === "Block",
      };
      const made = await folderOn(nodeName).make(volumeNameOf(claim), wanted);
      return "impossible" in made ? made : { path: made.path, label: [HOSTNAME, nodeName] };
    },
    made: (volume) => isFolderVolume(volume) && folderOf(nodeOf(volume)) !== undefined,
    grow: async (volume, bytes) => {
      if (volume.spec.volumeMode === "Block") await folderOn(nodeOf(volume)).grow(volume.metadata.name, bytes);
    },
    note: async (volume) => {
      const { namespace, name } = volume.spec.claimRef ?? {};
      if (namespace !== undefined && name !== undefined) await folderOn(nodeOf(volume)).note(volume.metadata.name, `${namespace}/${name}`);
    },
    remove: async (volume) => folderOn(nodeOf(volume)).remove(volume.metadata.name),
  };
}
const HOSTNAME = "kubernetes.io/hostname";
/** Returns the name of the one node that the volume's affinity selects. */
function nodeOf({ spec }: PersistentVolume): string {
  const terms = spec.nodeAffinity?.required?.nodeSelectorTerms ?? [];
  return terms.flatMap(({ matchExpressions = [] }) => matchExpressions).find(({ key }) => key === HOSTNAME)?.values?.[0] ?? "";
}

const HOLLOW_ROOT = "/hollow";
/** Hollow nodes store nothing: a volume is its object, and pods of all of them can use it. */
export const hollowPlaces = (isOwn: (nodeName: string) => boolean): Places => ({
  hostOf: () => "hollow",
  has: (name) => name === "" || isOwn(name),
  make: async (claim) => ({ path: `${HOLLOW_ROOT}/${volumeNameOf(claim)}`, label: ["trimast.dev/hollow", "true"] }),
  made: ({ metadata, spec }) => spec.local?.path === `${HOLLOW_ROOT}/${metadata.name}`,
  grow: async () => {},
  remove: async () => {},
  note: async () => {},
});
