export {
  BackupUnreadable,
  buildClusterBackup,
  type ClusterBackup,
  ClusterBackupUnreadable,
  checksumOf,
  clusterBackupFrom,
  clusterBackupPath,
  clusterBackupText,
  hasOtherKeys,
  installBackupKeys,
  readClusterBackup,
  volumesBackupPath,
} from "./cluster-backup.ts";
export { BackupFailed } from "./failure.ts";
export { listBackups, readBackupReason } from "./folder.ts";
export { READ_BYTES } from "./limits.ts";
export type { Backup, BackupReason } from "./plan.ts";
export { type SaveBackupOptions, saveBackup } from "./save.ts";
export { BackupScheduler, type BackupSource } from "./scheduler.ts";
export { SnapshotDamaged, writeBackup } from "./write.ts";
