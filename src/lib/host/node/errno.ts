import { errnoName } from "../folders/index.ts";
import { DiskError } from "../index.ts";

type Failure = NodeJS.ErrnoException | null | undefined;

export function diskError(cause: NodeJS.ErrnoException, path: string, operation: string): DiskError {
  return new DiskError(errnoName(cause) || "EIO", path, operation, { cause });
}

/**
 * Turns a call with a callback into a promise that rejects with DiskError. The callback API avoids the FileHandle objects of fs/promises.
 */
export function call<T>(path: string, operation: string, start: (end: (failure: Failure, value?: T) => void) => void): Promise<T> {
  return new Promise((resolve, reject) => {
    start((failure, value) => {
      if (failure) reject(diskError(failure, path, operation));
      else resolve(value as T);
    });
  });
}

/** Like `call`, but resolves to `instead` if the path does not exist. */
export async function callIfPresent<T, U>(
  path: string,
  operation: string,
  instead: U,
  start: (end: (failure: Failure, value?: T) => void) => void,
): Promise<T | U> {
  try {
    return await call<T>(path, operation, start);
  } catch (error) {
    if (error instanceof DiskError && error.code === "ENOENT") return instead;
    throw error;
  }
}
