export { BackupUnreadable } from "../backups/index.js";
export type { MasterArguments } from "../cluster/index.js";
export { DirectoryLocked, DirectoryNotEmpty } from "../cluster/index.js";
export { checkEncryptionFile } from "./api/encryption-check.js";
export { type ServeRemote, serveRemote } from "./api/remote-api.js";
export { StoreAway } from "./api/store-wait.js";
export { MasterFaults } from "./faults/index.js";
export { type ProxyOptions, startProxy } from "./grpc-proxy.js";
export { serveKubeApiserver } from "./kube-apiserver/serve.js";
export { type MasterOptions, type RunningMaster, startMaster } from "./master.js";
export { failureOf, runMaster, startFailureOf } from "./process.js";
export { type RecordedFacts, type RecordOptions, recordCluster } from "./record.js";
export { type Imported, type ImportOptions, importEtcd } from "./restore/import.js";
export type { NewMember, Restored } from "./restore/new-member.js";
export { becomeMember, recoverMember, type StoppedMaster, snapshotAlone, storedIds } from "./restore/replacement.js";
export { type Replayed, type ReplayOptions, replayRecording } from "./restore/replay.js";
export {
  type BackupFacts,
  type BackupOrigin,
  describeBackup,
  holdsKubernetes,
  type RestoreOptions,
  readOrigin,
  restoreBackup,
} from "./restore/restore.js";
export { clusterIdOf, memberIdOf } from "./start/ids.js";
export { type Rejoined, type RejoinOptions, rejoinMember } from "./start/rejoin.js";
