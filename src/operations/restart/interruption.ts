import { readClusterFile, withCommandLock } from "../../cluster/directory/index.ts";
import { OperationError } from "../base/index.ts";

// A rolling restart takes the command lock for one master at a time, so `trimast down` can stop the cluster between two of its steps.

/**
 * Throws if `down` has stopped the cluster. Call it only during a restart that has left some master running: a crashed master stays in
 * cluster.json, so an empty list then proves a `down`.
 */
export function throwIfStoppedMeanwhile(dataDir: string): void {
  if ((readClusterFile(dataDir)?.masters.length ?? 0) > 0) return;
  throw new OperationError("notRunning", "another command stopped the cluster during the restart");
}

/** Replaces the error of a restart if a `down` has caused it. Taking the lock waits for a `down` that is still under way. */
export async function explainInterruption(dataDir: string, error: unknown): Promise<never> {
  const unlocked = withCommandLock(dataDir, () => {});
  // If the lock cannot be had, the restart's own error is the more useful one.
  await unlocked.catch(() => {});
  throwIfStoppedMeanwhile(dataDir);
  throw error;
}
