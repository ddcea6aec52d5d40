import { fstatSync, openSync, statSync } from "node:fs";
import { join } from "node:path";
import { DIRECTORY_POLL_MS } from "../limits/index.ts";
import { clusterFilePath } from "./paths.ts";

/**
 * Polls a cluster's data directory, and calls `onGone` once if it was deleted, emptied, moved or replaced. Background
 * processes use this to exit, because no command could find and stop them any more. Two consecutive polls must agree,
 * and a poll that fails does not count.
 */
export function watchForDirectoryRemoval(dataDir: string, onGone: () => void, pollMs = DIRECTORY_POLL_MS): void {
  // Holding the directory open keeps its inode number from being reused. On Windows that would prevent its deletion.
  const original = process.platform === "win32" ? undefined : fstatSync(openSync(dataDir, "r"));
  const exists = (path: string): boolean => statSync(path, { throwIfNoEntry: false }) !== undefined;
  const isGone = (): boolean => {
    try {
      const current = statSync(dataDir, { throwIfNoEntry: false });
      if (current === undefined) return true;
      const isReplaced = original !== undefined && (current.ino !== original.ino || current.dev !== original.dev);
      if (isReplaced) return true;
      // The directory counts as emptied if both cluster.json and `run`, the folder for runtime files, are missing.
      return !exists(clusterFilePath(dataDir)) && !exists(join(dataDir, "run"));
    } catch {
      return false;
    }
  };
  let wasGone = false;
  const timer = setInterval(() => {
    const wasGoneBefore = wasGone;
    wasGone = isGone();
    const isConfirmed = wasGoneBefore && wasGone;
    if (!isConfirmed) return;
    clearInterval(timer);
    onGone();
  }, pollMs).unref();
}
