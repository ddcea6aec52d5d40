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
} from "./cluster-backup.js";
export { BackupFailed } from "./failure.js";
export { listBackups, readBackupReason } from "./folder.js";
export { READ_BYTES } from "./limits.js";
export type { Backup, BackupReason } from "./plan.js";
export { type SaveBackupOptions, saveBackup } from "./save.js";
export { BackupScheduler, type BackupSource } from "./scheduler.js";
export { SnapshotDamaged, writeBackup } from "./write.js";
