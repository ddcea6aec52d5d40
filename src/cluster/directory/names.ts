import { lstatSync, mkdirSync, readdirSync, readlinkSync, realpathSync, rmSync, symlinkSync } from "node:fs";
import { homedir } from "node:os";
import { basename, dirname, join, resolve } from "node:path";
import { DIRECTORY_MODE } from "../limits/index.ts";
import { CLUSTER_NAMES } from "../settings/index.ts";

// Every cluster that this user starts has a name, under which its context and `--name` find it. A folder in the user's home lists them: an
// entry is the data directory itself, where `up --name` made it, or a link to a data directory elsewhere. To create the entry is the lock.

/** The name of every cluster that has no other, and the beginning of all contexts. */
export const ANY = "trimast";
/** In a folder of this name clusters live that were given no other place: the project around it tells them apart. */
const USUAL_DIRECTORY = ".trimast";
/** Clusters of one name, by a number behind it. */
const SAME_NAME_MAX = 1_000;

export function clustersFolder(env: Readonly<Record<string, string | undefined>> = process.env): string {
  const data = process.platform === "win32" ? env["LOCALAPPDATA"] : env["XDG_DATA_HOME"];
  return resolve(data || join(homedir(), ".local", "share"), ANY, "clusters");
}

const asName = (text: string): string => text.replace(/[^\w.-]/g, "-");

/** What a cluster is called after where it lies. */
export function placeName(dataDir: string): string {
  const path = resolve(dataDir);
  const folder = basename(path);
  if (!folder.startsWith(USUAL_DIRECTORY)) return asName(folder);
  return asName(`${basename(dirname(path))}${folder.slice(USUAL_DIRECTORY.length)}`);
}

/** The name under which `--name` made this directory; undefined for one elsewhere. */
export const getClusterNameOfDirectory = (dataDir: string): string | undefined =>
  dirname(resolve(dataDir)) === clustersFolder() ? basename(resolve(dataDir)) : undefined;

/** Returns the data directory of the cluster with this name, or the place where `up` is to create it. */
export function directoryOfName(name: string): string {
  const entry = join(clustersFolder(), name);
  const isLink = lstatSync(entry, { throwIfNoEntry: false })?.isSymbolicLink() === true;
  // If the link's target is gone, the name is free, and a new cluster is created in the link's place.
  const target = isLink ? resolve(readlinkSync(entry)) : entry;
  return lstatSync(target, { throwIfNoEntry: false }) === undefined ? entry : target;
}

/** Keeps a name for the cluster in this directory, and returns it: its own, or one like it if another cluster of this user has that. */
export function claimName(dataDir: string, ownName: string): string {
  const place = placeName(dataDir);
  // Copies of the shipped configurations are all called the same.
  const isCommon = ownName === ANY || Object.values<string>(CLUSTER_NAMES).includes(ownName);
  const first = getClusterNameOfDirectory(dataDir) ?? (isCommon ? place || ANY : asName(ownName));
  try {
    mkdirSync(clustersFolder(), { recursive: true, mode: DIRECTORY_MODE });
    // The name of a cluster whose directory was deleted, given anew.
    if (isLink(dataDir) && realPath(dataDir) === undefined) rmSync(dataDir);
    mkdirSync(dataDir, { recursive: true, mode: DIRECTORY_MODE });
    if (isClaimed(first, dataDir)) return first;
    const second = first === place ? first : `${first}-${place}`;
    if (second !== first && isClaimed(second, dataDir)) return second;
    for (let n = 2; n < SAME_NAME_MAX; n++) if (isClaimed(`${second}-${n}`, dataDir)) return `${second}-${n}`;
  } catch {
    // Without a home that can be written to, the cluster runs all the same; no list has it.
  }
  return first;
}

function isClaimed(name: string, dataDir: string): boolean {
  const entry = join(clustersFolder(), name);
  const holder = realPath(entry);
  if (holder !== undefined) return holder === realPath(dataDir);
  // The directory that it led to was deleted.
  rmSync(entry, { force: true });
  try {
    // On Windows every user may make junctions, and not other links.
    symlinkSync(resolve(dataDir), entry, "junction");
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "EEXIST") return false;
    throw error;
  }
}
function realPath(path: string): string | undefined {
  try {
    return realpathSync(path);
  } catch {
    return undefined;
  }
}

/** The name is free again. */
export function unregisterClusterName(dataDir: string): void {
  for (const { entry, directory } of entries()) if (directory === resolve(dataDir) && isLink(entry)) rmSync(entry, { force: true });
}
const isLink = (entry: string): boolean => lstatSync(entry, { throwIfNoEntry: false })?.isSymbolicLink() === true;

/** Data directories of this user's clusters by name, those that are gone included. */
export const listNamedClusters = (): readonly { readonly name: string; readonly directory: string }[] =>
  entries().map(({ entry, directory }) => ({ name: basename(entry), directory }));

function entries(): readonly { readonly entry: string; readonly directory: string }[] {
  try {
    const folder = clustersFolder();
    return readdirSync(folder, { withFileTypes: true })
      .map((one) => ({ one, entry: join(folder, one.name) }))
      .filter(({ one }) => one.isDirectory() || one.isSymbolicLink())
      .map(({ one, entry }) => ({ entry, directory: one.isSymbolicLink() ? resolve(readlinkSync(entry)) : entry }));
  } catch {
    return [];
  }
}
