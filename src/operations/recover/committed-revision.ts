import { type ClusterBackup, readBackupReason } from "../../master/backups/index.ts";

/** Returns the revision up to which a backup has all of its cluster's writes, or undefined if that is unknown. */
export function findCommittedRevision(
  snapshot: { readonly path: string; readonly revision: number },
  metadata: Pick<ClusterBackup, "committedRevision"> | undefined,
): number | undefined {
  // The backup that `trimast recover` saves of a surviving master includes uncommitted Raft entries, whose revisions the rest of the
  // cluster may have given to other writes. Its metadata therefore records the last committed revision.
  const recorded = metadata?.committedRevision;
  if (recorded !== undefined) {
    const isValid = Number.isSafeInteger(recorded) && recorded >= 0 && recorded <= snapshot.revision;
    return isValid ? recorded : undefined;
  }
  // Versions before 0.6.0 saved such backups without recording that revision.
  if (readBackupReason(snapshot.path) === "recovery") return undefined;
  // An ordinary backup contains only committed entries.
  return snapshot.revision;
}
