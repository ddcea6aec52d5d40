import { closeSync, copyFileSync, fchmodSync, fsyncSync, openSync, readdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { withFailedPath } from "../../lib/host/folders/index.ts";
import { FILE_MODE, REPLACE_MS_MAX, REPLACE_PAUSE_MS } from "../limits/index.ts";

/** Replaces a small file whole, so that a power cut leaves the old one or the new one: the bytes are on disk before they have the name,
 *  and the name is on disk before this returns. Without the first sync the name could survive a crash and the content not. */
export function replaceFile(path: string, text: string): void {
  const temporary = `${path}.${process.pid}.tmp`;
  const fd = openSync(temporary, "w", FILE_MODE);
  try {
    // One that a crash left behind keeps the mode it had.
    fchmodSync(fd, FILE_MODE);
    writeFileSync(fd, text);
    fsyncSync(fd);
  } catch (error) {
    // A full disk: what was there before stays.
    rmSync(temporary, { force: true });
    throw withFailedPath(error, path);
  } finally {
    closeSync(fd);
  }
  withPatience(() => renameSync(temporary, path));
  syncDirectory(dirname(path));
}

/** Renames a file or folder. A file may go to another disk; a crash can then leave it in both places, and the move can be repeated. */
export function moveDurably(from: string, to: string): void {
  try {
    withPatience(() => renameSync(from, to));
    syncDirectory(dirname(to));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "EXDEV") throw error;
    const temporary = `${to}.tmp`;
    copyFileSync(from, temporary);
    syncFile(temporary);
    renameSync(temporary, to);
    syncDirectory(dirname(to));
    rmSync(from);
  }
  syncDirectory(dirname(from));
}

/** Windows refuses to replace a file that another program reads: a scanner of viruses does, for a moment. */
const BUSY: ReadonlySet<string> = new Set(["EPERM", "EACCES", "EBUSY"]);
export function withPatience(replace: () => void, platform: string = process.platform): void {
  const untilMs = Date.now() + REPLACE_MS_MAX;
  for (;;) {
    try {
      return replace();
    } catch (error) {
      const { code = "" } = error as NodeJS.ErrnoException;
      if (platform !== "win32" || !BUSY.has(code) || Date.now() > untilMs) throw error;
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, REPLACE_PAUSE_MS);
    }
  }
}

/** Makes names that were created or replaced in it last. */
export function syncDirectory(directory: string): void {
  // Windows opens no directories, and keeps names with their files.
  if (process.platform === "win32") return;
  const fd = openSync(directory, "r");
  try {
    fsyncSync(fd);
  } finally {
    closeSync(fd);
  }
}

/** Syncs every file and directory below a directory, including those that other code wrote. */
export function syncTree(directory: string): void {
  for (const entry of readdirSync(directory, { withFileTypes: true })) {
    const path = join(directory, entry.name);
    if (entry.isDirectory()) syncTree(path);
    else syncFile(path);
  }
  syncDirectory(directory);
}

export function syncFile(path: string): void {
  // Windows syncs only files that are open for writing.
  const fd = openSync(path, "r+");
  try {
    fsyncSync(fd);
  } finally {
    closeSync(fd);
  }
}
