import { join } from "node:path";
import { isFlocked, tryFlock } from "../../lib/host/process/index.ts";
import { isRecordLocked } from "./record-lock.ts";

// A member of an earlier release may own a directory without the record lock. Among members of this release, nothing here is needed.

/**
 * Release 0.9.0, and 0.10.0 without a writable temporary folder, respect only `flock` on the file LOCK in other containers. This takes it
 * if the program is installed, and returns the function that releases it.
 */
export async function excludeEarlierOwners(storeFolder: string): Promise<(() => void) | "busy"> {
  if (await hasOpenBackend(storeFolder)) return "busy";
  return tryFlock(join(storeFolder, "LOCK"));
}

export const hasEarlierOwner = async (storeFolder: string): Promise<boolean> =>
  isFlocked(join(storeFolder, "LOCK")) || hasOpenBackend(storeFolder);

/** Releases up to 0.8.0, and 0.9.0 without `flock`, hold no lock that another container can see, except that of LevelDB. */
async function hasOpenBackend(storeFolder: string): Promise<boolean> {
  const { listLockFilesIfOpen } = await import("../../store/backend/index.ts");
  for (const lockFile of listLockFilesIfOpen(join(storeFolder, "backend"))) if (await isRecordLocked(lockFile)) return true;
  return false;
}
