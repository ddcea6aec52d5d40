import { RestoreTransaction } from "../../cluster/directory/index.ts";
import { withFailedPath } from "../../lib/host/folders/index.ts";
import { discardVolumes } from "./staged-volumes.ts";

/**
 * Runs a restore's `write` step while a marker file prevents the cluster from starting. If the step fails, the member
 * data and volumes that it wrote are removed.
 */
export async function restoreInto<T>(
  dataDir: string,
  marker: { readonly command: string; readonly members: readonly string[] },
  write: (transaction: RestoreTransaction) => Promise<T>,
): Promise<T> {
  const transaction = RestoreTransaction.begin(dataDir, marker);
  try {
    // An interrupted earlier restore may have left volumes behind. The marker file lists them.
    await discardRestoredVolumes(dataDir, transaction);
    const result = await write(transaction);
    transaction.finish();
    return result;
  } catch (error) {
    // If this cleanup fails, the marker file still lists the volumes for the next attempt.
    await discardRestoredVolumes(dataDir, transaction).catch(() => {});
    transaction.rollBack();
    throw withFailedPath(error, dataDir);
  }
}

async function discardRestoredVolumes(dataDir: string, transaction: RestoreTransaction): Promise<void> {
  await discardVolumes(dataDir, transaction.volumes);
  transaction.recordVolumes({});
}
