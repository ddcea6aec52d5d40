// `trimast`: low-level functions for programs. Every name here is promised for good, so the command line imports from index.ts instead.
import type { WatchedMember } from "./control.js";
import * as internal from "./index.js";
import type { ReleasedMasterFaults } from "./released.js";

export type {
  BackupFacts,
  Imported,
  ImportOptions,
  MasterArguments,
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
  startProxy,
} from "./index.js";

export interface MasterOptions extends Omit<internal.MasterOptions, "faults" | "opened"> {
  /** Through it the caller slows this master's disk, moves its clock and cuts its links. It must come from `new MasterFaults()`. */
  readonly faults?: ReleasedMasterFaults;
  /** The member is open. The start goes on after this, and may still fail. */
  readonly opened?: (watched: Omit<WatchedMember, "faults"> & { readonly faults: ReleasedMasterFaults }) => void;
}
/** A start that fails leaves nothing open, so the caller may try again. */
export const startMaster = internal.startMaster as unknown as (options: MasterOptions) => Promise<internal.RunningMaster>;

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
export const MasterFaults = internal.MasterFaults as { new (): ReleasedMasterFaults; readonly prototype: ReleasedMasterFaults };
/** @deprecated Part of a master's process. `trimast/testing` and `trimast fault` inject faults. */
export type MasterFaults = ReleasedMasterFaults;
