import { Restoration } from "../../cluster/directory/index.js";
import { discardVolumes } from "./staged-volumes.js";

/**
 * Runs a restore's `write` step while a marker file prevents the cluster from starting. If the step fails, the member
 * data and volumes that it wrote are removed.
 */
export async function restoreInto<T>(
  dataDir: string,
  mark: { readonly command: string; readonly members: readonly string[] },
  write: (restoration: Restoration) => Promise<T>,
): Promise<T> {
  const restoration = Restoration.begin(dataDir, mark);
  try {
    await discardRestoredVolumes(dataDir, restoration);
    const result = await write(restoration);
    restoration.finish();
    return result;
  } catch (error) {
    // If this cleanup fails, the marker file still lists the volumes for the next attempt.
    await discardRestoredVolumes(dataDir, restoration).catch(() => {});
    restoration.abandon();
    throw error;
  }
}

async function discardRestoredVolumes(dataDir: string, restoration: Restoration): Promise<void> {
  await discardVolumes(dataDir, restoration.volumes);
  restoration.recordVolumes({});
}
