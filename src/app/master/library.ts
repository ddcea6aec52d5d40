// `trimast`: low-level functions for programs. Every name here is promised for good, so the command line imports from index.ts instead.
import * as internal from "./index.js";

export type {
  BackupFacts,
  Imported,
  ImportOptions,
  MasterArguments,
  MasterOptions,
  NewMember,
  ProxyOptions,
  RecordedFacts,
  RecordOptions,
  Rejoined,
  RejoinOptions,
  Replayed,
  ReplayOptions,
  Restored,
  RestoreOptions,
  RunningMaster,
  ServeRemote,
  StoppedMaster,
} from "./index.js";
export {
  BackupUnreadable,
  clusterIdOf,
  DirectoryLocked,
  DirectoryNotEmpty,
  describeBackup,
  failureOf,
  importEtcd,
  memberIdOf,
  recordCluster,
  replayRecording,
  restoreBackup,
  runMaster,
  StoreAway,
  serveRemote,
  startFailureOf,
  startMaster,
  startProxy,
} from "./index.js";

/** @deprecated Part of `trimast join`: run that command. */
export const becomeMember = internal.becomeMember;
/** @deprecated Part of `trimast join` and `trimast recover`: run these commands. */
export const storedIds = internal.storedIds;
/** @deprecated Part of `trimast recover`: run that command. */
export const snapshotAlone = internal.snapshotAlone;
/** @deprecated Part of `trimast recover`: run that command. */
export const recoverMember = internal.recoverMember;
/** @deprecated Part of `trimast rejoin`: run that command. */
export const rejoinMember = internal.rejoinMember;
/** @deprecated Part of `trimast snapshot restore`: run that command. */
export const holdsKubernetes = internal.holdsKubernetes;
/** @deprecated Part of `trimast kube-apiserver`: run that command. */
export const serveKubeApiserver = internal.serveKubeApiserver;
/** @deprecated Part of a master's process. `trimast/testing` and `trimast fault` inject faults. */
export const MasterFaults = internal.MasterFaults;
/** @deprecated Part of a master's process. `trimast/testing` and `trimast fault` inject faults. */
export type MasterFaults = internal.MasterFaults;
