// This is the package's main entry point. It exports low-level functions for programs. Every name here is permanent public API,
// so nothing is exported just for the CLI, which imports the modules directly. A "master" is one instance of the control plane: a
// member of the etcd-compatible store, usually with an API server.

// Errors for a data directory that another process has open, or that already contains files.
export { DirectoryLocked, DirectoryNotEmpty } from "../../cluster/directory/index.ts";
export type { MasterArguments } from "../../cluster/settings/index.ts";
export type { ProxyOptions } from "../../compat/grpc-proxy/index.ts";
// Starts a stateless proxy for the etcd API, like `etcd grpc-proxy`.
export { startProxy } from "../../compat/grpc-proxy/index.ts";
export { BackupUnreadable } from "../../master/backups/index.ts";
// `StoreAway` is the error for a store that did not accept a call in time.
export { type ServeRemote, StoreAway } from "../../master/process/api/index.ts";
// `clusterIdOf` and `memberIdOf` compute the IDs of a new cluster and its members, as etcd does. `startFailureOf` and `failureOf` are one
// function, which converts a startup error to a code and a message.
export { clusterIdOf, memberIdOf, startFailureOf, startFailureOf as failureOf } from "../../master/process/index.ts";
// The options and results of the functions that work on backups and on a stopped master's data.
export type {
  BackupFacts,
  Imported,
  ImportOptions,
  NewMember,
  Rejoined,
  RejoinOptions,
  Replayed,
  ReplayOptions,
  Restored,
  RestoreOptions,
  StoppedMaster,
} from "../../operations/member-data/index.ts";
// `describeBackup` verifies and summarizes a backup. The other three create a store member's data directory: from the data of an etcd
// server, from a recording, or from a backup.
export { describeBackup, importEtcd, replayRecording, restoreBackup } from "../../operations/member-data/index.ts";
export type { RecordedFacts, RecordOptions } from "../../testing/recorder/index.ts";
// Writes a cluster's history of changes to a file (a recording), which `replayRecording` can read.
export { recordCluster } from "../../testing/recorder/index.ts";
export { type MasterOptions, type RunningMaster, runMaster, serveRemote, startMaster } from "./master.ts";
