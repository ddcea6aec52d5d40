import { type Dirent, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

/** A volume of the default class: a folder, or a file for a block device, on this machine. */
export interface LocalVolume {
  readonly node: string;
  readonly name: string;
  /** "NAMESPACE/NAME". Volumes of releases before 0.3.0 do not have it. */
  readonly claim?: string;
}

/** Below a data directory. */
export const claimsFolder = (node: string): string => join("node", node, "claims");

/** What claims got from the nodes beside the masters of a data directory. */
export function localVolumes(dataDir: string): readonly LocalVolume[] {
  const nodes = entriesOf(join(dataDir, "node")).filter((entry) => entry.isDirectory());
  return nodes.flatMap(({ name: node }) => {
    const folder = join(dataDir, claimsFolder(node));
    const volumes = entriesOf(folder).filter(({ name }) => name.startsWith("pvc-") && !name.endsWith(".json"));
    return volumes.map(({ name }) => {
      const claim = claimOf(join(folder, `${name}.json`));
      return { node, name, ...(claim === undefined ? {} : { claim }) };
    });
  });
}

/** As people know it. */
export const volumeTitle = ({ claim, name }: LocalVolume): string => claim ?? name;

const TITLES_MAX = 5;
/** "2 volumes of claims: default/a, default/b". */
export function listVolumes(volumes: readonly LocalVolume[]): string {
  const more = volumes.length > TITLES_MAX ? ` and ${volumes.length - TITLES_MAX} more` : "";
  const titles = volumes.slice(0, TITLES_MAX).map(volumeTitle).join(", ");
  return `${volumes.length} volume${volumes.length === 1 ? "" : "s"} of claims: ${titles}${more}`;
}

function claimOf(file: string): string | undefined {
  try {
    const { claim } = JSON.parse(readFileSync(file, "utf8")) as { readonly claim?: unknown };
    return typeof claim === "string" ? claim : undefined;
  } catch {
    // Written by an earlier release, or damaged: the volume has a name all the same.
    return undefined;
  }
}

function entriesOf(folder: string): readonly Dirent[] {
  try {
    return readdirSync(folder, { withFileTypes: true }).sort((a, b) => (a.name < b.name ? -1 : 1));
  } catch (error) {
    if (["ENOENT", "ENOTDIR"].includes((error as NodeJS.ErrnoException).code ?? "")) return [];
    throw error;
  }
}
