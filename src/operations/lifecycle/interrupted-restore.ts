import { readRestoreMarker, throwIfRestoreUnfinished, withCommandLock } from "../../cluster/directory/index.ts";
import type { Report, Warning } from "../base/index.ts";
import { undoInterruptedRestore } from "../restore/index.ts";

/**
 * Rolls back a restore in place that was interrupted, so that the cluster can start. Rejects with StartRefused if another kind of restore
 * has not finished. The caller holds the command lock.
 */
export async function settleInterruptedRestore(dataDir: string, report: Report<Warning>): Promise<void> {
  if (await undoInterruptedRestore(dataDir))
    report({ kind: "warning", text: `a restore in place did not finish, so the cluster in ${dataDir} has its former data again` });
}

/** Does the same for a caller without the command lock, which it takes only if there is a restore to settle. */
export async function settleRestoreBeforeStart(dataDir: string, report: Report<Warning>): Promise<void> {
  if (readRestoreMarker(dataDir) !== "absent") await withCommandLock(dataDir, () => settleInterruptedRestore(dataDir, report), report);
  throwIfRestoreUnfinished(dataDir);
}
