import { type FormerData, RestoreTransaction, throwIfRestoreUnfinished } from "../../cluster/directory/index.ts";
import { withFailedPath } from "../../lib/host/folders/index.ts";
import { discardVolumes } from "./staged-volumes.ts";

/**
 * Runs a restore's `write` step while a marker file prevents the cluster from starting. If the step fails, the member
 * data and volumes that it wrote are removed.
 */
export async function restoreInto<T>(
  dataDir: string,
  { former, ...marker }: { readonly command: string; readonly members: readonly string[]; readonly former?: FormerData | undefined },
  write: (transaction: RestoreTransaction) => Promise<T>,
): Promise<T> {
  const transaction =
    former === undefined ? RestoreTransaction.begin(dataDir, marker) : RestoreTransaction.beginInPlace(dataDir, { ...marker, former });
  try {
    // An interrupted earlier restore may have left volumes behind. The marker file lists them.
    await discardRestoredVolumes(dataDir, transaction);
    const result = await write(transaction);
    transaction.finish();
    return result;
  } catch (error) {
    await rollBack(dataDir, transaction);
    throw withFailedPath(error, dataDir);
  }
}

/**
 * Gives a cluster its former data back if a restore in place was interrupted, and resolves with whether it did. Rejects with StartRefused
 * if the directory still has an unfinished restore. The caller holds the command lock.
 */
export async function undoInterruptedRestore(dataDir: string): Promise<boolean> {
  const transaction = RestoreTransaction.resumeInPlace(dataDir);
  if (transaction !== undefined) await rollBack(dataDir, transaction);
  throwIfRestoreUnfinished(dataDir);
  return transaction !== undefined;
}

async function rollBack(dataDir: string, transaction: RestoreTransaction): Promise<void> {
  // If this cleanup fails, the marker file still lists the volumes for the next attempt.
  await discardRestoredVolumes(dataDir, transaction).catch(() => {});
  transaction.rollBack();
}

async function discardRestoredVolumes(dataDir: string, transaction: RestoreTransaction): Promise<void> {
  await discardVolumes(dataDir, transaction.volumes);
  transaction.recordVolumes({});
}
