import * as fs from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { classifyWriteFailure } from "../folders/index.ts";
import { FLOCK_RETRY_MS, FLOCK_TRIES, type FlockResult, flock } from "../process/index.ts";
import { call } from "./errno.ts";

const FILE_MODE = 0o600;

export interface LockedFile {
  /** If set, the file system does not enforce the lock, for this reason. */
  readonly weakness?: string;
  /** Replaces the file's text. A full disk is no error, because the text only improves messages. */
  write(text: string): void;
  close(): void;
}

/** Opens or creates the file, and locks it with flock(2). A file that another process has locked is left unchanged. */
export async function lockFile(path: string): Promise<LockedFile | "busy"> {
  for (let tries = 0; tries < FLOCK_TRIES; tries++) {
    if (tries > 0) await sleep(FLOCK_RETRY_MS);
    const fd = await openUnlessDiskFull(path);
    if (fd === undefined) return { weakness: "the disk has no room for the lock file", write: () => {}, close: () => {} };
    const result = lockOrClose(fd, path);
    if (result.kind === "busy") continue;
    const weakness = result.kind === "unsupported" ? { weakness: result.why } : {};
    return { ...weakness, write: (text) => overwrite(fd, text), close: () => fs.closeSync(fd) };
  }
  return "busy";
}

/** A command that frees space must work on a full disk. If the file cannot be created, no other process has locked it either. */
async function openUnlessDiskFull(path: string): Promise<number | undefined> {
  try {
    return await call<number>(path, "lock", (end) => fs.open(path, fs.constants.O_RDWR | fs.constants.O_CREAT, FILE_MODE, end));
  } catch (error) {
    if (classifyWriteFailure(error) === "noRoom") return undefined;
    throw error;
  }
}

function lockOrClose(fd: number, path: string): FlockResult {
  let result: FlockResult = { kind: "busy" };
  try {
    const attempt = flock(fd, "exclusive");
    // The previous owner may have deleted the file before releasing it. A lock on that file would exclude no one.
    if (attempt.kind !== "locked" || fs.statSync(path, { throwIfNoEntry: false })?.ino === fs.fstatSync(fd).ino) result = attempt;
    return result;
  } finally {
    if (result.kind === "busy") fs.closeSync(fd);
  }
}

/** Writing in place reuses the file's block, so it usually succeeds on a full disk. */
function overwrite(fd: number, text: string): void {
  try {
    fs.ftruncateSync(fd, fs.writeSync(fd, text, 0));
  } catch (error) {
    if (classifyWriteFailure(error) === undefined) throw error;
  }
}
