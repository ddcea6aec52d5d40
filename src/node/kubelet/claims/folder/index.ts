import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { encodeJson, parseJson } from "../../../../lib/base/index.ts";

/** A volume of the class `standard`, which is a folder of this machine, or a file for a block device. */
export interface KeptVolume {
  /** The PersistentVolume's name. */
  readonly name: string;
  readonly node: string;
  readonly path: string;
  /** NAMESPACE/NAME; undefined for one that a release before 0.3.0 made, until its node has started again. */
  readonly claim: string | undefined;
}

const NODE_FOLDER = "node";
const CLAIMS_FOLDER = "claims";
const VOLUME = /^pvc-[0-9a-f-]{36}$/;

/** The folder of the nodes that run containers beside the masters of a data directory. */
export const nodesFolder = (dataDir: string): string => join(dataDir, NODE_FOLDER);
/** The folder of a node's volumes. `nodes`: as `nodesFolder` has it. */
export const claimsFolder = (nodes: string, nodeName: string): string => join(nodes, nodeName, CLAIMS_FOLDER);
export const isVolumeName = (name: string): boolean => VOLUME.test(name);
/** Whether a path, of whatever data directory, is that of a volume which a node made. */
export const isVolumePath = (path: string, name: string): boolean => VOLUME.test(name) && path.endsWith(`/${CLAIMS_FOLDER}/${name}`);
/** A small file beside each volume: it says whose it is, and that we made it. */
export const volumeMetadataPath = (volume: string): string => `${volume}.json`;
export const formatVolumeMetadata = (claim: string): string => `${encodeJson({ claim })}\n`;

/** All volumes of a data directory, whether its cluster runs or not. */
export const volumesIn = (dataDir: string): readonly KeptVolume[] => volumesBelow(nodesFolder(dataDir));
/** `nodes`: as `nodesFolder` has it. */
export function volumesBelow(nodes: string): readonly KeptVolume[] {
  return namesIn(nodes).flatMap((node) => {
    const folder = claimsFolder(nodes, node);
    const names = namesIn(folder).filter((name) => VOLUME.test(name));
    return names.map((name) => ({ name, node, path: join(folder, name), claim: claimOf(join(folder, name)) }));
  });
}
function namesIn(folder: string): readonly string[] {
  try {
    return readdirSync(folder).sort();
  } catch {
    return [];
  }
}
function claimOf(volume: string): string | undefined {
  try {
    const { claim } = parseJson(readFileSync(volumeMetadataPath(volume), "utf8")) as { readonly claim?: unknown };
    return typeof claim === "string" ? claim : undefined;
  } catch {
    return undefined;
  }
}
