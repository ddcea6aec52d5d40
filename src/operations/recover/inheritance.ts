import type { RecoveryInfo } from "../../cluster/directory/index.ts";
import { listBackups } from "../../master/backups/index.ts";
import { inheritRecoveries, toOldMasters } from "../../master/machine/index.ts";
import type { Report, Warning } from "../base/index.ts";
import type { LocalMaster } from "../machine/index.ts";
import { type BackupInfo, readBackupInfo } from "../member-data/index.ts";

// `trimast recover` replaces a cluster that has lost its quorum with a new cluster, which it restores from a backup. The new cluster
// inherits two things from the old one:
// - The highest known revision. The new cluster starts at a higher one, so that clients never see the revision go backwards.
// - A `RecoveryInfo`, with the IDs of the replaced clusters and the addresses of their masters (control-plane processes). If an old
//   master comes back, the new cluster tells it that it was replaced, which prevents a split brain.

interface BackupScanInput {
  readonly dataDir: string;
  /** The settings of the master on this machine. */
  readonly localMaster: LocalMaster;
  /** The recovery information that was collected before looking at the backups. */
  readonly knownInfo: RecoveryInfo;
  /** The backup that is being restored. */
  readonly restoredBackup: BackupInfo;
}

/**
 * Reads the backup being restored and this machine's other backups. Returns the highest revision in any of them, and `knownInfo` extended
 * with the masters and cluster IDs that they record.
 */
export async function collectRecoveryInfoFromBackups(
  { dataDir, localMaster, knownInfo, restoredBackup }: BackupScanInput,
  report: Report<Warning>,
): Promise<{ readonly revision: number; readonly recoveryInfo: RecoveryInfo }> {
  const backupInfos: BackupInfo[] = [];
  for (const { path } of listBackups(dataDir, localMaster.spec))
    await readBackupInfo(path).then(
      (backupInfo) => backupInfos.push(backupInfo),
      ({ message }: Error) => report({ kind: "warning", text: `the revision of a backup is unknown: ${message}` }),
    );
  const [latestBackup = restoredBackup] = [...backupInfos, restoredBackup].sort((a, b) => b.revision - a.revision);
  // Take the masters only from the latest backup and the restored one. Others may list masters that have since been removed.
  const oldMasters = [...knownInfo.oldMasters, ...toOldMasters([...latestBackup.members, ...restoredBackup.members])];
  // The old cluster may itself have been created by `trimast recover`. Its backups then contain the record of that earlier recovery,
  // whose old masters may still come back too.
  const earlierRecoveries = [latestBackup, restoredBackup].flatMap(({ recovery }) => recovery ?? []);
  // This machine belongs to the new cluster, so its own peer URLs are excluded from the old masters.
  const ownPeerUrls = localMaster.master.advertisePeerUrls;
  return {
    revision: latestBackup.revision,
    recoveryInfo: inheritRecoveries({ ...knownInfo, oldMasters }, earlierRecoveries, ownPeerUrls),
  };
}
