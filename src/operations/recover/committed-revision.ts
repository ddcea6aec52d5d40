import { type ClusterBackup, readBackupReason } from "../../master/backups/index.js";

/**
 * Returns the revision up to which a backup has all of its cluster's writes, or undefined if that is unknown.
 *
 * For an ordinary backup this is the snapshot's `revision`. But the backup that `trimast recover` saves of a surviving master
 * includes uncommitted Raft entries, whose revisions the rest of the cluster may have given to other writes. Since version 0.6.0,
 * its companion file (`cluster`) therefore records the last committed revision.
 */
export function findCommittedRevision(
  { path, revision }: { readonly path: string; readonly revision: number },
  cluster: Pick<ClusterBackup, "committedRevision"> | undefined,
): number | undefined {
  const recorded = cluster?.committedRevision;
  if (recorded === undefined) return readBackupReason(path) === "recovery" ? undefined : revision;
  return Number.isSafeInteger(recorded) && recorded >= 0 && recorded <= revision ? recorded : undefined;
}
