import { accessSync, constants, existsSync, statfsSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { errnoName } from "./errno-name.ts";

/** Why files cannot be written, where the machine's owner can mend it. */
export type WriteFailure = "noRoom" | "notWritable" | "unfit";
const OF_CODE: Readonly<Record<string, WriteFailure>> = {
  ENOSPC: "noRoom",
  EDQUOT: "noRoom",
  EROFS: "notWritable",
  EACCES: "notWritable",
  EPERM: "notWritable",
  ENOLCK: "unfit",
};
/** Sockets and processes are refused with the same codes. */
const OTHER_CALLS: ReadonlySet<string> = new Set(["listen", "bind", "connect", "kill", "spawn"]);

/** Where a file system has no Unix sockets. */
const NO_SOCKETS: ReadonlySet<string> = new Set(["EPERM", "ENOTSUP", "EOPNOTSUPP", "ENOSYS"]);

/** undefined: the error is about something else. */
export function classifyWriteFailure(error: unknown): WriteFailure | undefined {
  const failure = (error ?? {}) as NodeJS.ErrnoException & { readonly address?: string };
  const { syscall = "", address = "" } = failure;
  const code = errnoName(failure);
  if (syscall === "listen" && address.startsWith("/") && NO_SOCKETS.has(code)) return "unfit";
  if (syscall === "chmod" && code === "EINVAL") return "unfit";
  if (code === "ENOENT" && isMkdirOnReadOnlyDisk(failure)) return "notWritable";
  return OTHER_CALLS.has(syscall.split(" ")[0] ?? "") ? undefined : OF_CODE[code];
}

/** Adds `path` to a failed write that has none, as those to an open file. It returns the error, so that the caller can throw it. */
export function withFailedPath(error: unknown, path: string): unknown {
  if (classifyWriteFailure(error) !== undefined) (error as NodeJS.ErrnoException).path ??= path;
  return error;
}

/** Node's recursive `mkdir` reports ENOENT in place of EROFS. */
function isMkdirOnReadOnlyDisk(error: NodeJS.ErrnoException): boolean {
  const { syscall, path } = (error.cause ?? error) as NodeJS.ErrnoException;
  if (syscall !== "mkdir" || path === undefined) return false;
  try {
    accessSync(existingFolder(path), constants.W_OK);
    return false;
  } catch (refusal) {
    return (refusal as NodeJS.ErrnoException).code === "EROFS";
  }
}

/** The folder itself, or the nearest one above it: it will be made there. */
export function existingFolder(path: string): string {
  const place = resolve(path);
  return existsSync(place) || dirname(place) === place ? place : existingFolder(dirname(place));
}
/** Bytes that this user may still write there; undefined where the system does not tell. */
export function freeBytesAt(path: string): number | undefined {
  try {
    const { bavail, bsize } = statfsSync(existingFolder(path));
    return bavail * bsize;
  } catch {
    return undefined;
  }
}

/** Swallows only a full-disk error. Use it around a write whose failure must not stop the work that frees space. */
export function ignoreFullDisk(error: unknown): undefined {
  if (classifyWriteFailure(error) !== "noRoom") throw error;
}
