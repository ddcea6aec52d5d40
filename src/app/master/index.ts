export type { MasterArguments } from "../cluster/index.js";
export { BackupUnreadable, DirectoryLocked, DirectoryNotEmpty } from "../cluster/index.js";
export { MasterFaults } from "./faults/index.js";
export { type ProxyOptions, startProxy } from "./grpc-proxy.js";
export { clusterIdOf, memberIdOf } from "./ids.js";
export { type Imported, type ImportOptions, importEtcd } from "./import.js";
export { serveKubeApiserver } from "./kube-apiserver/serve.js";
export { type MasterOptions, type RunningMaster, startMaster } from "./master.js";
export type { NewMember, Restored } from "./new-member.js";
export { failureOf, runMaster, startFailureOf } from "./process.js";
export { type RecordedFacts, type RecordOptions, recordCluster } from "./record.js";
export { type Rejoined, type RejoinOptions, rejoinMember } from "./rejoin.js";
export { type ServeRemote, serveRemote } from "./remote-api.js";
export { becomeMember, recoverMember, type StoppedMaster, snapshotAlone, storedIds } from "./replacement.js";
export { type Replayed, type ReplayOptions, replayRecording } from "./replay.js";
export {
  type BackupFacts,
  type BackupOrigin,
  describeBackup,
  holdsKubernetes,
  type RestoreOptions,
  readOrigin,
  restoreBackup,
} from "./restore.js";
export { StoreAway } from "./store-wait.js";
