export { type Imported, type ImportOptions, importEtcd } from "./import.ts";
export type { NewMember, Restored } from "./new-member.ts";
export type { Rejoined, RejoinOptions } from "./rejoin.ts";
export { rejoinMember } from "./rejoin.ts";
export { readStoredIds, recoverMember, resetToNewMember, type StoppedMaster, snapshotStoppedMember } from "./replacement.ts";
export { type Replayed, type ReplayOptions, replayRecording } from "./replay.ts";
export {
  type BackupFacts,
  type BackupInfo,
  describeBackup,
  type RestoreOptions,
  readBackupInfo,
  restoreBackup,
} from "./restore.ts";

// The public types reach this module, and must not reach the following.

export { checkBackupCanBeServed } from "./backup-check.ts";
export { isEtcdRunning, readRestoredMembers } from "./import.ts";
export { pinIdentity, retireMember } from "./replacement.ts";
export { restoreAnyBackup, restoreIntoMemory } from "./restore.ts";
export { estimateRevision } from "./stored-revision.ts";
