import { statfsSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { FREE_SPACE_POLL_MS, START_FREE_BYTES_MIN } from "../../master/machine/index.js";

// A machine's service does not start its master (control plane) on a full disk. It runs only the node, which can free
// space by evicting pods, and uses these functions to wait.

/**
 * Counts the blocks reserved for root as free, because a machine with a node runs as root. A file system that reports
 * no size is not full.
 */
export function isDiskFull(dataDir: string): boolean {
  const { blocks, bfree, bsize } = statfsSync(dataDir);
  return blocks > 0 && bfree * bsize < START_FREE_BYTES_MIN;
}

/** Waits for as long as the disk is full, because giving up would also end the node that frees space. */
export async function waitForDiskSpace(dataDir: string, atLeastMs: number): Promise<void> {
  await sleep(atLeastMs);
  while (isDiskFull(dataDir)) await sleep(FREE_SPACE_POLL_MS);
}
