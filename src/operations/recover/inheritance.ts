import type { RecoveryInfo } from "../../cluster/directory/index.js";
import { listBackups } from "../../master/backups/index.js";
import { inheritRecoveries, toOldMasters } from "../../master/machine/index.js";
import type { Report, Warning } from "../base/index.js";
import type { LocalMaster } from "../machine/index.js";
import { type BackupInfo, readBackupInfo } from "../member-data/index.js";

interface BackupScanInput {
  readonly dataDir: string;
  readonly localMaster: LocalMaster;
  /** What is known so far about the clusters being replaced: their IDs and their masters. */
  readonly facts: RecoveryInfo;
  /** The backup that is being restored. */
  readonly source: BackupInfo;
}

/**
 * A step of `trimast recover`, which replaces a cluster that has lost its quorum. The new cluster must start above
 * every revision that the old one issued, and needs the addresses of all old masters, in case they come back. This
 * function collects both from the backup being restored and from this machine's other backups.
 */
export async function collectRecoveryInfoFromBackups(
  { dataDir, localMaster, facts, source }: BackupScanInput,
  report: Report<Warning>,
): Promise<{ readonly revision: number; readonly facts: RecoveryInfo }> {
  const backupInfos: BackupInfo[] = [];
  for (const { path } of listBackups(dataDir, localMaster.spec))
    await readBackupInfo(path).then(
      (backupInfo) => backupInfos.push(backupInfo),
      ({ message }: Error) => report({ kind: "warning", text: `the revision of a backup is unknown: ${message}` }),
    );
  const [latest = source] = [...backupInfos, source].sort((a, b) => b.revision - a.revision);
  // Use only the latest backup and the source. Other backups may list masters that have since been removed.
  const oldMasters = [...facts.oldMasters, ...toOldMasters([...latest.members, ...source.members])];
  // If the old cluster itself came from a recovery, its backups also record the clusters that it replaced.
  const earlierRecoveries = [latest, source].flatMap(({ recovery }) => recovery ?? []);
  return {
    revision: latest.revision,
    facts: inheritRecoveries({ ...facts, oldMasters }, earlierRecoveries, localMaster.master.advertisePeerUrls),
  };
}
