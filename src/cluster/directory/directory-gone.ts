import { fstatSync, openSync, statSync } from "node:fs";
import { join } from "node:path";
import { DIRECTORY_LOOK_MS } from "../limits/index.js";
import { clusterFilePath } from "./paths.js";

/**
 * Calls `gone` once, when a cluster's data directory has been deleted, emptied, moved or replaced, because no command could find its
 * processes then. Two checks in a row must show it, and a check that fails does not count.
 */
export function whenDirectoryIsGone(dataDir: string, gone: () => void, lookMs = DIRECTORY_LOOK_MS): void {
  // Holding the directory open keeps its inode number from being reused. On Windows that would prevent its deletion.
  const own = process.platform === "win32" ? undefined : fstatSync(openSync(dataDir, "r"));
  const exists = (path: string): boolean => statSync(path, { throwIfNoEntry: false }) !== undefined;
  const isGone = (): boolean => {
    try {
      const now = statSync(dataDir, { throwIfNoEntry: false });
      if (now === undefined || (own !== undefined && (now.ino !== own.ino || now.dev !== own.dev))) return true;
      return !exists(clusterFilePath(dataDir)) && !exists(join(dataDir, "run"));
    } catch {
      return false;
    }
  };
  let wasGone = false;
  const timer = setInterval(() => {
    const before = wasGone;
    wasGone = isGone();
    if (!(before && wasGone)) return;
    clearInterval(timer);
    gone();
  }, lookMs).unref();
}
