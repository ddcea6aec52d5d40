import { closeSync, existsSync, fsyncSync, openSync, readFileSync, writeFileSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { isFlocked, type ProcessRef } from "../../lib/host/process/index.ts";
import { FILE_MODE } from "../limits/index.ts";
import { shellQuote } from "../settings/index.ts";
import { replaceFile, syncDirectory } from "./durable-file.ts";
import { FORMER_DATA_FOLDER, type FormerData } from "./former-data.ts";
import { RESTORE_MARKER_FILE, STAGING_FOLDER } from "./paths.ts";
import { isAlive } from "./process-state.ts";
import { StartRefused } from "./start-failures.ts";

/**
 * The contents of the marker file `restoring`. A command that fills a data directory (by restoring a snapshot, importing data or
 * replaying a recorded history) creates the marker first, and removes it when it has finished. This file calls all of them restores.
 * Store members do not start while the marker exists, because their data may be incomplete.
 */
export interface RestoreMarker {
  /** The command line with which to retry the restore. It is absent if the restore was started through the library API. */
  readonly command?: string;
  /** The process that performs the restore. */
  readonly owner?: ProcessRef;
  /** The members' directories, relative to the directory of the marker file. */
  readonly members: readonly string[];
  /**
   * For each member, a fingerprint of the write-ahead log that the restore moved into the member's directory. A retry or a rollback
   * uses it to recognize the data that it may delete.
   */
  readonly logs: Readonly<Record<string, string>>;
  /** A fingerprint of each volume that was moved into place, keyed by its relative path. */
  readonly volumes: Readonly<Record<string, string>>;
  /** This is set if the restore replaces the data of an existing cluster. */
  readonly former?: FormerData;
}
export const EMPTY_MARKER: RestoreMarker = { members: [], logs: {}, volumes: {} };

export const markerPath = (directory: string): string => join(directory, RESTORE_MARKER_FILE);

export function readRestoreMarker(directory: string): RestoreMarker | "absent" | "unreadable" {
  let text: string;
  try {
    text = readFileSync(markerPath(directory), "utf8");
  } catch (error) {
    // The marker is always a file, so ignore a directory with the same name.
    if (["ENOENT", "ENOTDIR", "EISDIR"].includes((error as NodeJS.ErrnoException).code ?? "")) return "absent";
    throw error;
  }
  // An empty or zero-filled marker means that the restore crashed while creating it, before writing anything else.
  return text.replaceAll("\0", "") === "" ? EMPTY_MARKER : parseMarker(text);
}

function parseMarker(text: string): RestoreMarker | "unreadable" {
  try {
    const marker = JSON.parse(text) as RestoreMarker;
    const isValid =
      marker.members.every(isSinglePathSegment) && [marker.logs, marker.volumes].every((map) => typeof map === "object" && map !== null);
    const hasValidFolder = marker.former === undefined || FORMER_DATA_FOLDER.test(marker.former.folder);
    return isValid && hasValidFolder ? marker : "unreadable";
  } catch {
    return "unreadable";
  }
}
const isSinglePathSegment = (name: string): boolean => name !== ".." && name === basename(name);

/**
 * Creates the marker in place with O_EXCL, so that it takes effect immediately and only one of two concurrent restores
 * succeeds.
 */
export function createMarker(directory: string, marker: RestoreMarker): void {
  const fd = openSync(markerPath(directory), "wx", FILE_MODE);
  try {
    writeFileSync(fd, JSON.stringify(marker));
    fsyncSync(fd);
  } finally {
    closeSync(fd);
  }
  syncDirectory(directory);
}

export const replaceMarker = (directory: string, marker: RestoreMarker): void => replaceFile(markerPath(directory), JSON.stringify(marker));

/** Describes the restore that is running in the marker's directory. One in another container is known by its lock on that directory. */
export function describeRunningRestore(directory: string, { owner }: RestoreMarker): string | undefined {
  if (owner !== undefined && isAlive(owner)) return `process ${owner.pid} is restoring ${directory}`;
  return owner !== undefined && isFlocked(directory) ? `a process in another container is restoring ${directory}` : undefined;
}

/** Throws StartRefused if a restore into this directory is running. */
export function throwIfRestoreRuns(directory: string): void {
  const marker = readRestoreMarker(directory);
  if (typeof marker === "object" && describeRunningRestore(directory, marker) !== undefined)
    throw unfinishedRestoreError(directory, marker);
}

/**
 * Throws StartRefused if a restore into this directory has not finished. It may be a cluster's data directory, such as data/, or one
 * member's, such as data/m1/. For a member, the marker may be in the parent directory.
 */
export function throwIfRestoreUnfinished(directory: string): void {
  const ownMarker = readRestoreMarker(directory);
  if (ownMarker !== "absent") throw unfinishedRestoreError(directory, ownMarker === "unreadable" ? EMPTY_MARKER : ownMarker);
  const parentMarker = readParentMarker(directory);
  if (parentMarker !== undefined) throw unfinishedRestoreError(dirname(resolve(directory)), parentMarker);
  // The parent's marker is not found if the member's directory is reached through a symlink or a mount. So also look for the staging
  // folder, in which a restore prepares the member's files.
  if (existsSync(join(directory, STAGING_FOLDER))) throw unfinishedRestoreError(directory, EMPTY_MARKER);
}

/** The parent directory may be unrelated, so its marker counts only if it lists this member. */
function readParentMarker(memberDirectory: string): RestoreMarker | undefined {
  const path = resolve(memberDirectory);
  try {
    const marker = readRestoreMarker(dirname(path));
    return typeof marker === "object" && marker.members.includes(basename(path)) ? marker : undefined;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "EACCES") return undefined;
    throw error;
  }
}

/** Returns the problem of a cluster whose restore in place is running or was interrupted. Its data then only seems to be missing. */
export function diagnoseRestoreInPlace(directory: string): { readonly what: string; readonly fix: string } | undefined {
  const marker = readRestoreMarker(directory);
  if (typeof marker !== "object" || marker.former === undefined) return undefined;
  const { what, fix } = unfinishedRestoreError(directory, marker).refusal;
  return { what, fix };
}

function unfinishedRestoreError(directory: string, marker: RestoreMarker): StartRefused {
  const retryAdvice = marker.command ?? "repeat the restore, import or replay that wrote this directory";
  const running = describeRunningRestore(directory, marker);
  if (running !== undefined) return new StartRefused({ reason: "restoring", what: running, fix: "wait until it has finished" });
  if (marker.former !== undefined)
    return new StartRefused({
      reason: "restoring",
      what: "a restore in place did not finish",
      fix: `repeat it, or for the former data: trimast up --data-dir ${shellQuote(directory)}`,
    });
  return new StartRefused({ reason: "restoring", what: `a restore into ${directory} did not finish`, fix: retryAdvice });
}
