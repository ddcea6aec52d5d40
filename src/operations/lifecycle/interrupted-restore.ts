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
