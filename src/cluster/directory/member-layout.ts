import { closeSync, existsSync, lstatSync, mkdirSync, openSync, readdirSync, readFileSync, readSync, statSync } from "node:fs";
import { dirname, join } from "node:path";
import { DIRECTORY_MODE } from "../limits/index.ts";
import { shellQuote } from "../settings/index.ts";
import { replaceFile, syncDirectory } from "./durable-file.ts";
import { isFolder, isLogFile, isMemberData } from "./owned.ts";
import { StartRefused } from "./start-failures.ts";

// A member's log and state are in its store folder. That is the member's directory itself, or its folder `member`, where scripts
// expect etcd's data. FORMAT.md describes both layouts.

/** A conversion of etcd's files works in this folder of the store folder. */
export const CONVERSION_FOLDER = "converting";

/** This text is part of the format. It must not be empty, because etcd turns an empty file into an empty database. */
const PLACEHOLDER = "Trimast member, layout 1. This file holds no data. For a backup, run: etcdctl snapshot save FILE\n";
/** A database of etcd has at least four pages. */
const DATABASE_BYTES_MIN = 4 * 4096;

export const nestedStoreFolder = (directory: string): string => join(directory, "member");
export const etcdDatabasePath = (directory: string): string => join(directory, "member", "snap", "db");

/** Throws if the folder exists but cannot be read, because it may then hold data. */
export function listFolder(...path: readonly string[]): readonly string[] {
  try {
    return readdirSync(join(...path));
  } catch (error) {
    if (["ENOENT", "ENOTDIR"].includes((error as NodeJS.ErrnoException).code ?? "")) return [];
    throw error;
  }
}

export function findFreePath(prefix: string): string {
  let number = 1;
  while (existsSync(`${prefix}-${number}`)) number++;
  return `${prefix}-${number}`;
}

const hasLogLink = (folder: string): boolean => listFolder(folder).includes("wal") && lstatSync(join(folder, "wal")).isSymbolicLink();

/** With --wal-dir, one layout's log can be in the other's folder `wal`. It then belongs to the layout that has the link. */
function listData(folder: string, otherFolder: string): readonly string[] {
  return listFolder(folder).filter((name) => {
    if (name === "wal") return !hasLogLink(otherFolder) && listFolder(folder, name).some(isLogFile);
    return name === "backend" ? listFolder(folder, name).length > 0 : isMemberData(name);
  });
}
export const listFlatData = (directory: string): readonly string[] => listData(directory, nestedStoreFolder(directory));
export const listNestedData = (directory: string): readonly string[] => listData(nestedStoreFolder(directory), directory);

/** Beside Trimast's data, any file that is too small for a database counts, so that damage to it does not stop the member. */
export function hasPlaceholder(directory: string): boolean {
  const path = etcdDatabasePath(directory);
  if (!listFolder(dirname(path)).includes("db") || statSync(path).size >= DATABASE_BYTES_MIN) return false;
  return listNestedData(directory).length > 0 || readFileSync(path, "utf8") === PLACEHOLDER;
}

/** This replaces the file, so the caller must have kept a database that is there. */
export function writePlaceholder(directory: string): void {
  const path = etcdDatabasePath(directory);
  mkdirSync(dirname(path), { recursive: true, mode: DIRECTORY_MODE });
  replaceFile(path, PLACEHOLDER);
  for (const folder of [nestedStoreFolder(directory), directory]) syncDirectory(folder);
}

/** Returns the folder with the member's log and state. Without a sign of the nested layout, that is the directory itself. */
export function findStoreFolder(directory: string): string {
  const nested = nestedStoreFolder(directory);
  if (!existsSync(nested) || listFlatData(directory).length > 0) return directory;
  return listNestedData(directory).length > 0 || hasPlaceholder(directory) ? nested : directory;
}

/** A conversion puts etcd's files there only after it has written all of Trimast's. */
export const hasStagedConversion = (storeFolder: string): boolean => listFolder(storeFolder, CONVERSION_FOLDER).includes("member");

/** Returns a shell command that moves the paths into a new folder of the directory. */
export function adviseSetAside(directory: string, paths: readonly string[]): string {
  const aside = shellQuote(findFreePath(join(directory, "set-aside")));
  return `mkdir ${aside} && mv ${paths.map((path) => shellQuote(path)).join(" ")} ${aside}`;
}

/** Either copy may be the stale one, and only the operator knows which. */
export function throwIfBothLayouts(directory: string): void {
  const nested = nestedStoreFolder(directory);
  if (!existsSync(nested) || listNestedData(directory).length === 0 || listFlatData(directory).length === 0) return;
  const flatPaths = listFlatData(directory).map((name) => join(directory, name));
  const nestedPaths = listNestedData(directory).map((name) => join(nested, name));
  throw new StartRefused({
    reason: "otherCluster",
    what: `both ${directory} and ${nested} hold a member's data. Release 0.1.0 and earlier libraries start empty in the first, because they overlook the second`,
    fix: `to keep the first: ${adviseSetAside(directory, nestedPaths)}\nto keep the second: ${adviseSetAside(directory, flatPaths)}`,
  });
}

/** A start leaves one of these beside the placeholder, even if it fails. A script that puts back a copy of `snap/db` does not. */
const SIGNS_OF_A_START: readonly string[] = ["backend", "LOCK", CONVERSION_FOLDER];

/** The operator takes such a copy for a backup, so it must not become an empty store. */
export function throwIfCopiedPlaceholder(directory: string): void {
  const nested = nestedStoreFolder(directory);
  if (findStoreFolder(directory) !== nested || listNestedData(directory).length > 0) return;
  if (listFolder(nested).some((name) => SIGNS_OF_A_START.includes(name))) return;
  const path = etcdDatabasePath(directory);
  throw new StartRefused({
    reason: "lostData",
    what: `${path} is only a placeholder, and the data that belongs beside it is missing`,
    fix: `put back the whole folder ${shellQuote(nested)}, or restore a snapshot\nto start empty: rm ${shellQuote(path)}`,
  });
}

/** Returns the store folder, and throws StartRefused unless it is the only one and complete. */
export function requireStoreFolder(directory: string): string {
  throwIfBothLayouts(directory);
  throwIfCopiedPlaceholder(directory);
  const storeFolder = findStoreFolder(directory);
  if (!hasStagedConversion(storeFolder)) return storeFolder;
  throw new StartRefused({
    reason: "restoring",
    what: `the conversion of etcd's files in ${directory} did not finish`,
    fix: "start trimast etcd there, which finishes it",
  });
}

const SEGMENT_MAGIC = "TWAL";

/** Returns true if the member's directory has a log that Trimast wrote. */
export function hasTrimastWal(memberDirectory: string): boolean {
  const log = join(findStoreFolder(memberDirectory), "wal");
  const names = isFolder(log) ? listFolder(log).toSorted() : [];
  return names.some((name) => /^[0-9a-f]{16}\.wal$/.test(name) && headOf(join(log, name)) === SEGMENT_MAGIC);
}

/** Both programs use these folders, so the placeholder tells them apart. */
export const holdsEtcdData = (directory: string): boolean =>
  ["wal", "snap"].some((name) => isFolder(join(directory, "member", name))) && !hasPlaceholder(directory);

function headOf(file: string): string {
  const head = Buffer.alloc(SEGMENT_MAGIC.length);
  const fd = openSync(file, "r");
  try {
    readSync(fd, head, 0, head.length, 0);
    return head.toString("latin1");
  } finally {
    closeSync(fd);
  }
}
