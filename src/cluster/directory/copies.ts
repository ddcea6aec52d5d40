import { realpathSync, statSync } from "node:fs";
import type { ClusterFile } from "./formats.js";
import type { ClusterProcess, DirectoryRef } from "./process-state.js";

// A copy of a project folder has a cluster.json that names the processes of the original. Commands in the copy must not take them for their own.

/**
 * Records the directory in the file, and in each process, because an earlier release may start processes in a copy without updating the file's record.
 * A copy keeps the original's record until masters have started in it.
 */
export function withDirectory({ copiedFrom, ...file }: ClusterFile, dataDir: string): ClusterFile {
  const directory = { path: realpathSync(dataDir), inode: inodeOf(dataDir) };
  const record = <P extends ClusterProcess>(entry: P): P => ({ ...entry, directory });
  const { supervisor, masters, nodes } = file;
  return {
    ...file,
    ...((copiedFrom === undefined || masters.length > 0) && { directory }),
    masters: masters.map(record),
    ...(nodes && { nodes: nodes.map(record) }),
    ...(supervisor && { supervisor: record(supervisor) }),
  };
}

/** Removes the processes that serve another directory from the file. */
export function withOwnProcesses(file: ClusterFile, dataDir: string): ClusterFile {
  const { supervisor, directory, ...rest } = file;
  if (directory === undefined || !isOriginalOf(directory, dataDir)) return file;
  const isOwn = (entry: ClusterProcess): boolean => entry.directory?.inode !== directory.inode;
  const masters = file.masters.filter(isOwn);
  return {
    ...rest,
    directory,
    ...(masters.length === 0 && { copiedFrom: directory.path }),
    masters,
    ...(file.nodes && { nodes: file.nodes.filter(isOwn) }),
    ...(supervisor && isOwn(supervisor) && { supervisor }),
  };
}

/** If the recorded directory is no longer at its path, it was moved here. */
const isOriginalOf = ({ path, inode }: DirectoryRef, dataDir: string): boolean =>
  inodeOf(path) === inode && isOtherDirectory(path, dataDir);

/** Returns false if a directory cannot be examined, because that proves nothing. */
export function isOtherDirectory(path: string, dataDir: string): boolean {
  const [theirs, ours] = [inodeOf(path), inodeOf(dataDir)];
  return theirs !== UNKNOWN && ours !== UNKNOWN && theirs !== ours;
}

const UNKNOWN = "";
function inodeOf(path: string): string {
  try {
    const { dev, ino } = statSync(path, { bigint: true });
    return `${dev}:${ino}`;
  } catch {
    return UNKNOWN;
  }
}
