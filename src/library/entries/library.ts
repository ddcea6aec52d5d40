// This is the package's main entry point. It exports low-level functions for programs. Every name here is permanent public API,
// so nothing is exported just for the CLI, which imports the modules directly. A "master" is one instance of the control plane: a
// member of the etcd-compatible store, usually with an API server.

import * as kubeApiserver from "../../compat/kube-apiserver/index.js";
import * as faults from "../../master/faults/index.js";
import type { WatchedMember } from "../../master/process/index.js";
import * as internal from "../../master/process/index.js";
import * as memberData from "../../operations/member-data/index.js";
import type { ReleasedMasterFaults } from "./released.js";

export { DirectoryLocked, DirectoryNotEmpty } from "../../cluster/directory/index.js";
export type { MasterArguments } from "../../cluster/settings/index.js";
export type { ProxyOptions } from "../../compat/grpc-proxy/index.js";
export { startProxy } from "../../compat/grpc-proxy/index.js";
export { BackupUnreadable } from "../../master/backups/index.js";
export type { RunningMaster, ServeRemote } from "../../master/process/index.js";
// `StoreAway` is the error for a store that did not accept a call in time.
export { clusterIdOf, failureOf, memberIdOf, runMaster, StoreAway, serveRemote, startFailureOf } from "../../master/process/index.js";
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
} from "../../operations/member-data/index.js";
export { describeBackup, importEtcd, replayRecording, restoreBackup } from "../../operations/member-data/index.js";
export type { RecordedFacts, RecordOptions } from "../../testing/recorder/index.js";
export { recordCluster } from "../../testing/recorder/index.js";

export interface MasterOptions extends Omit<internal.MasterOptions, "faults" | "opened"> {
  /** Lets the caller slow this master's disk, shift its clock and cut its links. It must come from `new MasterFaults()`. */
  readonly faults?: ReleasedMasterFaults;
  /** Called when the store member is open, with the objects that report its status. Startup continues afterwards, and may still fail. */
  readonly opened?: (watched: Omit<WatchedMember, "faults"> & { readonly faults: ReleasedMasterFaults }) => void;
}
/** Starts a master in this process. If startup fails, nothing is left open, so the caller may try again. */
export const startMaster = internal.startMaster as unknown as (options: MasterOptions) => Promise<internal.RunningMaster>;

/** @deprecated Part of `trimast join`: run that command. */
export const becomeMember = memberData.becomeMember;
/** @deprecated Part of `trimast join` and `trimast recover`: run these commands. */
export const storedIds = memberData.storedIds;
/** @deprecated Part of `trimast recover`: run that command. */
export const snapshotAlone = memberData.snapshotAlone;
/** @deprecated Part of `trimast recover`: run that command. */
export const recoverMember = memberData.recoverMember;
/** @deprecated Part of `trimast rejoin`: run that command. */
export const rejoinMember = memberData.rejoinMember;
/** @deprecated Part of `trimast snapshot restore`: run that command. */
export const holdsKubernetes = memberData.holdsKubernetes;
/** @deprecated Part of `trimast kube-apiserver`: run that command. */
export const serveKubeApiserver = kubeApiserver.serveKubeApiserver;
/** @deprecated Part of a master's process. `trimast/testing` and `trimast fault` inject faults. */
export const MasterFaults = faults.MasterFaults as { new (): ReleasedMasterFaults; readonly prototype: ReleasedMasterFaults };
/** @deprecated Part of a master's process. `trimast/testing` and `trimast fault` inject faults. */
export type MasterFaults = ReleasedMasterFaults;
