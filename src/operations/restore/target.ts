import { Restoration } from "../../cluster/directory/index.js";
import { discardVolumes } from "./staged-volumes.js";

/** Runs `write` while the data directory is marked as `restoring`. An error takes back the members and volumes that were written. */
export async function restoreInto<T>(
  dataDir: string,
  mark: { readonly command: string; readonly members: readonly string[] },
  write: (restoration: Restoration) => Promise<T>,
): Promise<T> {
  const restoration = Restoration.begin(dataDir, mark);
  try {
    await discardOwnVolumes(dataDir, restoration);
    const result = await write(restoration);
    restoration.finish();
    return result;
  } catch (error) {
    // If this fails, the mark keeps their names for the next attempt.
    await discardOwnVolumes(dataDir, restoration).catch(() => {});
    restoration.abandon();
    throw error;
  }
}

async function discardOwnVolumes(dataDir: string, restoration: Restoration): Promise<void> {
  await discardVolumes(dataDir, restoration.volumes);
  restoration.noteVolumes({});
}
