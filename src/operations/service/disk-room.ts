import { statfsSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { FREE_SPACE_POLL_MS, START_FREE_BYTES_MIN } from "../../master/machine/index.ts";

// On a full disk, a machine's service (`trimast serve`) does not start its master (control plane). It runs only the
// node, which can free space by evicting pods, and uses these functions to wait.

/**
 * Returns true if there is too little space to start a master. Blocks reserved for root count as free, because the
 * service runs as root. A file system that reports no size is never considered full.
 */
export function isDiskFull(dataDir: string): boolean {
  const { blocks, bfree, bsize } = statfsSync(dataDir);
  return blocks > 0 && bfree * bsize < START_FREE_BYTES_MIN;
}

/** Waits until the disk has space. There is no timeout, because exiting would also stop the node that is freeing space. */
export async function waitForDiskSpace(dataDir: string, minWaitMs: number): Promise<void> {
  await sleep(minWaitMs);
  while (isDiskFull(dataDir)) await sleep(FREE_SPACE_POLL_MS);
}
