import { realpathSync, statSync } from "node:fs";
import type { ClusterFile } from "./formats.ts";
import type { ClusterProcess, DirectoryRef } from "./process-state.ts";

// cluster.json lists the running processes of a cluster. If a user copies the data directory, the copy's file still
// lists the processes of the original, and commands in the copy must not signal them. So the file records which
// directory it belongs to, in two places:
//
// - The top-level `directory` reveals that the file was copied. In a copy, it keeps naming the original until a master (control-plane
//   process) is started there. Until then, the copy is called unused.
// - Each process entry has a `directory` too, and belongs to the original only if that names the original. This matters if an older
//   Trimast version starts a master in the copy: it leaves the top-level field unchanged, but writes an entry without a directory.
//
// The field `copiedFrom` exists only in memory. It is set when the file of an unused copy is read.

/** Prepares the content of cluster.json for writing, by recording the path and inode of `dataDir` in it. */
export function withDirectory({ copiedFrom, ...file }: ClusterFile, dataDir: string): ClusterFile {
  const directory = { path: realpathSync(dataDir), inode: readInode(dataDir) };
  const addDirectory = <P extends ClusterProcess>(entry: P): P => ({ ...entry, directory });
  const { supervisor, detachedSupervisor, masters, nodes } = file;
  const isUnusedCopy = copiedFrom !== undefined && masters.length === 0;
  return {
    ...file,
    // An unused copy keeps the original's directory, which `file` already has.
    ...(!isUnusedCopy && { directory }),
    masters: masters.map(addDirectory),
    ...(nodes && { nodes: nodes.map(addDirectory) }),
    ...(supervisor && { supervisor: addDirectory(supervisor) }),
    ...(detachedSupervisor && { detachedSupervisor: addDirectory(detachedSupervisor) }),
  };
}

/**
 * If `dataDir` is a copy, drops the process entries that belong to the original directory. If no master has been started in the copy,
 * it also sets `copiedFrom` to the original's path.
 */
export function withoutOriginalProcesses(stored: ClusterFile, dataDir: string): ClusterFile {
  // Releases up to 0.7.0 keep this entry unchanged when they adopt a copy, so only its own directory counts.
  const { detachedSupervisor, ...others } = stored;
  const file = detachedSupervisor?.directory !== undefined && isOriginalOf(detachedSupervisor.directory, dataDir) ? others : stored;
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
 * Returns true if the recorded directory is the original from which `dataDir` was copied. If the recorded directory is no longer at
 * its path, it was moved, not copied.
 */
const isOriginalOf = ({ path, inode }: DirectoryRef, dataDir: string): boolean =>
  readInode(path) === inode && isOtherDirectory(path, dataDir);

/** Returns true if the paths refer to different directories. Returns false if either cannot be examined. */
export function isOtherDirectory(path: string, dataDir: string): boolean {
  const [otherInode, dataDirInode] = [readInode(path), readInode(dataDir)];
  return otherInode !== UNKNOWN_INODE && dataDirInode !== UNKNOWN_INODE && otherInode !== dataDirInode;
}

const UNKNOWN_INODE = "";
/** Returns "DEVICE:INODE", which identifies a directory regardless of its path. */
function readInode(path: string): string {
  try {
    const { dev, ino } = statSync(path, { bigint: true });
    return `${dev}:${ino}`;
  } catch {
    return UNKNOWN_INODE;
  }
}

/** Returns the path at which a recorded process had its directory, if that directory has since been moved to `dataDir`. */
export function findPathBeforeMove({ directory }: ClusterProcess, dataDir: string): string | undefined {
  const wasMoved = directory !== undefined && readInode(dataDir) === directory.inode && readInode(directory.path) !== directory.inode;
  return wasMoved ? directory.path : undefined;
}
