import { DiskError } from "../../lib/host/index.ts";
import { BackendDamaged } from "./types.ts";

// Sorts the errors of the LevelDB backend into two classes. BackendDamaged means that the stored data is corrupt.
// DiskError means that the operating system failed a call, which is no evidence against the data.

/** Runs a call of node:fs. An errno becomes a DiskError that names the file. */
export async function withDiskErrors<T>(path: string, operation: string, call: () => Promise<T>): Promise<T> {
  try {
    return await call();
  } catch (error) {
    const { code, syscall } = error as NodeJS.ErrnoException;
    if (code === undefined || syscall === undefined) throw error;
    throw new DiskError(code, path, operation, { cause: error });
  }
}

/** Like `withDiskErrors`, but returns undefined if the file does not exist. */
export async function ignoreMissingFile<T>(path: string, operation: string, call: () => Promise<T>): Promise<T | undefined> {
  try {
    return await withDiskErrors(path, operation, call);
  } catch (error) {
    if (error instanceof DiskError && error.code === "ENOENT") return undefined;
    throw error;
  }
}

/** Like `withDiskErrors`, for a file that the database refers to. A missing file is reported as damage; no other errno is. */
export async function requireFile<T extends object>(path: string, operation: string, call: () => Promise<T>): Promise<T> {
  const result = await ignoreMissingFile(path, operation, call);
  if (result === undefined) throw new BackendDamaged(`${path} is missing`);
  return result;
}

/** Retries once if a read reports corruption, so that a transient memory or bus error does not get an intact file declared corrupt. */
export async function retryOnceIfDamaged<T>(read: () => Promise<T>): Promise<T> {
  try {
    return await read();
  } catch (error) {
    if (!(error instanceof BackendDamaged)) throw error;
    return read();
  }
}

interface ErrorFields {
  readonly code?: string;
  readonly message?: string;
  readonly syscall?: string;
  readonly path?: string;
  readonly cause?: unknown;
}

/** LevelDB reports an errno only as the system's text: that of glibc, musl, macOS, or an English Windows. */
const ERRNO_TEXTS = [
  ["No such file or directory", "ENOENT"],
  ["No space left", "ENOSPC"],
  ["uota exceeded", "EDQUOT"], // The first letter is left out to match both "Quota" and "quota".
  ["Too many open files in system", "ENFILE"],
  ["Too many open files", "EMFILE"],
  ["No file descriptors available", "EMFILE"],
  ["Permission denied", "EACCES"],
  ["Operation not permitted", "EPERM"],
  ["Read-only file system", "EROFS"],
  ["No locks available", "ENOLCK"],
  ["Stale file handle", "ESTALE"],
  ["Cannot allocate memory", "ENOMEM"],
  ["Out of memory", "ENOMEM"],
  ["File too large", "EFBIG"],
  ["Input/output error", "EIO"],
  ["cannot find the file", "ENOENT"],
  ["cannot find the path", "ENOENT"],
  ["not enough space on the disk", "ENOSPC"],
  ["The disk is full", "ENOSPC"],
  ["Access is denied", "EACCES"],
  ["write protected", "EROFS"],
] as const;

/** Parses "IO error: FILE: TEXT" or "IO error: lock FILE: TEXT". */
function parseIoError(message: string): { readonly path: string | undefined; readonly text: string } {
  const withoutPrefix = message.replace(/^IO error: (lock |LockFile )?/, "");
  const colon = withoutPrefix.lastIndexOf(": ");
  return colon < 0 || withoutPrefix === message
    ? { path: undefined, text: withoutPrefix }
    : { path: withoutPrefix.slice(0, colon), text: withoutPrefix.slice(colon + 2) };
}

/**
 * Translates a LevelDB error. Corruption and a missing table become BackendDamaged; every other IO error becomes a DiskError. Errors that
 * do not come from the files, such as a use after close, pass through.
 */
export function translateLevelError(error: unknown, location: string, operation: "open" | "read" | "checkpoint"): unknown {
  if (error instanceof BackendDamaged || error instanceof DiskError) return error;

  const { code, message = "", syscall, path: syscallPath } = findRootCause(error);
  const options = { cause: error };
  const isNodeSystemError = code !== undefined && syscall !== undefined;
  if (isNodeSystemError) return new DiskError(code, syscallPath ?? location, operation, options);

  // The message is checked as well as the code, because the binding's `getSync` throws some errors without a code.
  const isCorruption = code === "LEVEL_CORRUPTION" || message.startsWith("Corruption");
  if (isCorruption) return new BackendDamaged(`${location}: ${message}`, options);
  const isIoError = operation === "open" || code === "LEVEL_IO_ERROR" || message.startsWith("IO error");
  if (!isIoError) return error;

  const { path = location, text } = parseIoError(message);
  const errno = inferErrno(text, code);
  if (errno === undefined) return new DiskError("EIO", path, `${operation} (${text})`, options);
  if (errno === "ENOENT" && path.endsWith(".ldb")) return new BackendDamaged(`${path} is missing`, options);
  return new DiskError(errno, path, operation, options);
}

/** The abstract-level package wraps LevelDB's errors in its own. */
function findRootCause(error: unknown): ErrorFields {
  let inner = error as ErrorFields;
  while (inner.cause !== undefined) inner = inner.cause as ErrorFields;
  return inner;
}

/** The text takes precedence over the code, because LevelDB also reports LEVEL_LOCKED if the file system does not support locks. */
function inferErrno(text: string, levelCode: string | undefined): string | undefined {
  for (const [errnoText, errno] of ERRNO_TEXTS) if (text.includes(errnoText)) return errno;
  return levelCode === "LEVEL_LOCKED" ? "EBUSY" : undefined;
}
