export { type Imported, type ImportOptions, importEtcd } from "./import.js";
export type { NewMember, Restored } from "./new-member.js";
export type { Rejoined, RejoinOptions } from "./rejoin.js";
export { rejoinMember } from "./rejoin.js";
export { readStoredIds, recoverMember, resetToNewMember, type StoppedMaster, snapshotStoppedMember } from "./replacement.js";
export { type Replayed, type ReplayOptions, replayRecording } from "./replay.js";
export {
  type BackupFacts,
  type BackupInfo,
  describeBackup,
  type RestoreOptions,
  readBackupInfo,
  restoreAnyBackup,
  restoreBackup,
} from "./restore.js";

// The public types reach this module, and must not reach the following.

export { isEtcdRunning, readRestoredMembers } from "./import.js";
export { pinIdentity, retireMember } from "./replacement.js";
