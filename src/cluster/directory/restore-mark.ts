import { closeSync, existsSync, fsyncSync, openSync, readFileSync, writeFileSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import type { ProcessRef } from "../../lib/host/process/index.js";
import { FILE_MODE } from "../limits/index.js";
import { replaceFile, syncDirectory } from "./durable-file.js";
import { RESTORE_MARK, STAGING_FOLDER } from "./paths.js";
import { isAlive } from "./process-state.js";
import { StartRefused } from "./start-failures.js";

/**
 * The contents of the marker file `restoring`. A restore, import or replay creates it before it writes to a data
 * directory, and removes it when it has finished. Members refuse to start while it exists, because their data may be
 * incomplete.
 */
export interface RestoreMark {
  /** The command line with which to retry the restore. It is absent if the restore was started through the library API. */
  readonly command?: string;
  /** The process that performs the restore. */
  readonly owner?: ProcessRef;
  /** The members' directories, relative to the directory of the marker file. */
  readonly members: readonly string[];
  /** For each member, a fingerprint of the WAL that was moved into place. */
  readonly logs: Readonly<Record<string, string>>;
  /** A fingerprint of each volume that was moved into place, keyed by its relative path. */
  readonly volumes: Readonly<Record<string, string>>;
}
export const EMPTY_MARK: RestoreMark = { members: [], logs: {}, volumes: {} };

export const markPath = (directory: string): string => join(directory, RESTORE_MARK);

export function readMark(directory: string): RestoreMark | "absent" | "unreadable" {
  let text: string;
  try {
    text = readFileSync(markPath(directory), "utf8");
  } catch (error) {
    // The marker is always a file, so ignore a directory with the same name.
    if (["ENOENT", "ENOTDIR", "EISDIR"].includes((error as NodeJS.ErrnoException).code ?? "")) return "absent";
    throw error;
  }
  // An empty or zero-filled marker means that the restore crashed while creating it, before writing anything else.
  return text.replaceAll("\0", "") === "" ? EMPTY_MARK : parseMark(text);
}

function parseMark(text: string): RestoreMark | "unreadable" {
  try {
    const mark = JSON.parse(text) as RestoreMark;
    const isValid =
      mark.members.every(isSinglePathSegment) && [mark.logs, mark.volumes].every((map) => typeof map === "object" && map !== null);
    return isValid ? mark : "unreadable";
  } catch {
    return "unreadable";
  }
}
const isSinglePathSegment = (name: string): boolean => name !== ".." && name === basename(name);

/**
 * Creates the marker in place with O_EXCL, so that it takes effect immediately and only one of two concurrent restores
 * succeeds.
 */
export function createMark(directory: string, mark: RestoreMark): void {
  const fd = openSync(markPath(directory), "wx", FILE_MODE);
  try {
    writeFileSync(fd, JSON.stringify(mark));
    fsyncSync(fd);
  } finally {
    closeSync(fd);
  }
  syncDirectory(directory);
}

export const replaceMark = (directory: string, mark: RestoreMark): void => replaceFile(markPath(directory), JSON.stringify(mark));

export const isInProgress = ({ owner }: RestoreMark): boolean => owner !== undefined && isAlive(owner);

/** Throws StartRefused if a restore into this cluster directory or member directory has not finished. */
export function throwIfRestoreUnfinished(directory: string): void {
  const ownMark = readMark(directory);
  if (ownMark !== "absent") throw unfinishedRestoreError(directory, ownMark === "unreadable" ? EMPTY_MARK : ownMark);
  const parentMark = readParentMark(directory);
  if (parentMark !== undefined) throw unfinishedRestoreError(dirname(resolve(directory)), parentMark);
  // The cluster directory may not be the parent, if the member directory is a symlink or a mount. So check for staged
  // files too.
  if (existsSync(join(directory, STAGING_FOLDER))) throw unfinishedRestoreError(directory, EMPTY_MARK);
}

/** The parent directory may be unrelated, so its marker counts only if it lists this member. */
function readParentMark(memberDirectory: string): RestoreMark | undefined {
  const path = resolve(memberDirectory);
  try {
    const mark = readMark(dirname(path));
    return typeof mark === "object" && mark.members.includes(basename(path)) ? mark : undefined;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "EACCES") return undefined;
    throw error;
  }
}

function unfinishedRestoreError(directory: string, mark: RestoreMark): StartRefused {
  const retryAdvice = mark.command ?? "repeat the restore, import or replay that wrote this directory";
  if (isInProgress(mark))
    return new StartRefused({
      reason: "restoring",
      what: `process ${mark.owner?.pid} is restoring ${directory}`,
      fix: "wait until it has finished",
    });
  return new StartRefused({ reason: "restoring", what: `a restore into ${directory} did not finish`, fix: retryAdvice });
}
