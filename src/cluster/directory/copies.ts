import { realpathSync, statSync } from "node:fs";
import type { ClusterFile } from "./formats.js";
import type { ClusterProcess, DirectoryRef } from "./process-state.js";

// cluster.json lists the running processes of a cluster. If a user copies the data directory, the copy's file still
// lists the processes of the original, and commands in the copy must not signal them. So the file records which
// directory it belongs to.

/**
 * Returns the file with the directory's path and inode added. Each process entry gets them too, because an earlier
 * release may start processes in a copy without updating the top-level field. A copy keeps the original's field until
 * masters have started in it.
 */
export function withDirectory({ copiedFrom, ...file }: ClusterFile, dataDir: string): ClusterFile {
  const directory = { path: realpathSync(dataDir), inode: readInode(dataDir) };
  const addDirectory = <P extends ClusterProcess>(entry: P): P => ({ ...entry, directory });
  const { supervisor, masters, nodes } = file;
  return {
    ...file,
    ...((copiedFrom === undefined || masters.length > 0) && { directory }),
    masters: masters.map(addDirectory),
    ...(nodes && { nodes: nodes.map(addDirectory) }),
    ...(supervisor && { supervisor: addDirectory(supervisor) }),
  };
}

/** Removes the processes that serve another directory from the file. */
export function withoutOriginalProcesses(file: ClusterFile, dataDir: string): ClusterFile {
  const { supervisor, directory, ...rest } = file;
  if (directory === undefined || !isOriginalOf(directory, dataDir)) return file;
  const belongsToCopy = (entry: ClusterProcess): boolean => entry.directory?.inode !== directory.inode;
  const masters = file.masters.filter(belongsToCopy);
  return {
    ...rest,
    directory,
    ...(masters.length === 0 && { copiedFrom: directory.path }),
    masters,
    ...(file.nodes && { nodes: file.nodes.filter(belongsToCopy) }),
    ...(supervisor && belongsToCopy(supervisor) && { supervisor }),
  };
}

/**
 * Returns true if `dataDir` is a copy of the recorded directory. If that is no longer at its path, it was moved and not
 * copied.
 */
const isOriginalOf = ({ path, inode }: DirectoryRef, dataDir: string): boolean =>
  readInode(path) === inode && isOtherDirectory(path, dataDir);

/** Returns false if a directory cannot be examined, because that proves nothing. */
export function isOtherDirectory(path: string, dataDir: string): boolean {
  const [otherInode, dataDirInode] = [readInode(path), readInode(dataDir)];
  return otherInode !== UNKNOWN_INODE && dataDirInode !== UNKNOWN_INODE && otherInode !== dataDirInode;
}

const UNKNOWN_INODE = "";
function readInode(path: string): string {
  try {
    const { dev, ino } = statSync(path, { bigint: true });
    return `${dev}:${ino}`;
  } catch {
    return UNKNOWN_INODE;
  }
}
