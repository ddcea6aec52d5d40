// This is the package's main entry point. It exports low-level functions for programs. Every name here is permanent public API,
// so nothing is exported just for the CLI, which imports the modules directly. A "master" is one instance of the control plane: a
// member of the etcd-compatible store, usually with an API server.

import * as kubeApiserver from "../../compat/kube-apiserver/index.js";
import * as faults from "../../master/faults/index.js";
import * as remoteApi from "../../master/process/api/index.js";
import type { WatchedMember } from "../../master/process/index.js";
import * as internal from "../../master/process/index.js";
import * as memberData from "../../operations/member-data/index.js";
import type { ReleasedApiServer, ReleasedMember } from "./leaked.js";
import type { ReleasedMasterFaults } from "./released.js";

// Errors for a data directory that another process has open, or that already contains files.
export { DirectoryLocked, DirectoryNotEmpty } from "../../cluster/directory/index.js";
export type { MasterArguments } from "../../cluster/settings/index.js";
export type { ProxyOptions } from "../../compat/grpc-proxy/index.js";
// Starts a stateless proxy for the etcd API, like `etcd grpc-proxy`.
export { startProxy } from "../../compat/grpc-proxy/index.js";
export { BackupUnreadable } from "../../master/backups/index.js";
// `StoreAway` is the error for a store that did not accept a call in time.
export { type ServeRemote, StoreAway } from "../../master/process/api/index.js";
// - `clusterIdOf` and `memberIdOf` compute the IDs of a new cluster and its members, as etcd does.
// - `runMaster` is the main function of a master process. Unlike `startMaster`, it also handles the process's signals.
// - `startFailureOf` converts a startup error to a code and a message. `failureOf` does too, but returns only the codes that the first
//   releases had.
export { clusterIdOf, failureOf, memberIdOf, runMaster, startFailureOf } from "../../master/process/index.js";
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
} from "../../operations/member-data/index.js";
// `describeBackup` verifies and summarizes a backup. The other three create a store member's data directory: from the data of an etcd
// server, from a recording, or from a backup.
export { describeBackup, importEtcd, replayRecording, restoreBackup } from "../../operations/member-data/index.js";
export type { RecordedFacts, RecordOptions } from "../../testing/recorder/index.js";
// Writes a cluster's history of changes to a file (a recording), which `replayRecording` can read.
export { recordCluster } from "../../testing/recorder/index.js";

// `ReleasedMasterFaults` is the type of the class `MasterFaults` as it was published in version 0.4.0. The internal class has changed
// since. The options and casts below expose only the published type, so that such changes do not alter the public API.
export interface MasterOptions extends Omit<internal.MasterOptions, "faults" | "opened" | "inspect" | "waiting"> {
  /**
   * Lets a test slow this master's disk, shift its clock, and cut its connections to other masters. The value must be an instance of
   * `MasterFaults`, which is deprecated but still works.
   */
  readonly faults?: ReleasedMasterFaults;
  /**
   * Called when the store member has been opened, with the member and the objects that report its status, such as its metrics. Startup
   * continues afterwards, and may still fail.
   * @deprecated It exposes internals. Use `RunningMaster.api` or the master's metrics instead.
   */
  readonly opened?: (
    watched: Omit<WatchedMember, "faults" | "member"> & { readonly faults: ReleasedMasterFaults; readonly member: ReleasedMember },
  ) => void;
  /**
   * Called when the member is open but has not published its name and client URLs yet. A rejection aborts startup.
   * @deprecated It exposes internals. Use `RunningMaster.api` instead.
   */
  readonly inspect?: (member: ReleasedMember) => Promise<void>;
  /**
   * Called if the member has no applied state yet, and must receive it from its peers before serving clients.
   * @deprecated It exposes internals. `startMaster` resolves when the member has its state.
   */
  readonly waiting?: (member: ReleasedMember) => Promise<void>;
}
export interface RunningMaster extends internal.RunningMaster {
  /** @deprecated It exposes internals. Use `api` instead. */
  readonly member: ReleasedMember;
}
/** Starts a master in this process. If startup fails, nothing is left open, so the caller may try again. */
export const startMaster = internal.startMaster as unknown as (options: MasterOptions) => Promise<RunningMaster>;
/** Starts a standalone API server whose store runs in another process. */
export const serveRemote: (options: remoteApi.ServeRemote) => Promise<ReleasedApiServer> = remoteApi.serveRemote;

/**
 * Prepares a data directory for a member that the cluster has just added.
 * @deprecated Run `trimast join` instead.
 */
export const becomeMember = memberData.resetToNewMember;
/**
 * Reads the member ID and the cluster ID from a member's directory.
 * @deprecated This is an internal step of `trimast join` and `trimast recover`. Run those commands instead.
 */
export const storedIds = memberData.readStoredIds;
/**
 * Takes a snapshot of a stopped master's data, without contacting the other members.
 * @deprecated Run `trimast recover` instead.
 */
export const snapshotAlone = memberData.snapshotStoppedMember;
/**
 * Restores a backup, and makes a stopped master the only member of a new cluster.
 * @deprecated Run `trimast recover` instead.
 */
export const recoverMember = memberData.recoverMember;
/**
 * Adds a master that has lost its data to its cluster again, with a new member ID.
 * @deprecated Run `trimast rejoin` instead.
 */
export const rejoinMember = memberData.rejoinMember;
/**
 * Returns whether a backup contains Kubernetes objects.
 * @deprecated This is an internal step of `trimast snapshot restore`. Run that command instead.
 */
export const holdsKubernetes = memberData.holdsKubernetes;
/**
 * Starts an API server that is configured with kube-apiserver's flags.
 * @deprecated Run `trimast kube-apiserver` instead.
 */
export const serveKubeApiserver = kubeApiserver.serveKubeApiserver;
/**
 * Injects faults into one master. See `MasterOptions.faults`.
 * @deprecated Use the module `trimast/testing` or the command `trimast fault` instead.
 */
export const MasterFaults = faults.MasterFaults as { new (): ReleasedMasterFaults; readonly prototype: ReleasedMasterFaults };
/** @deprecated Use the module `trimast/testing` or the command `trimast fault` instead. */
export type MasterFaults = ReleasedMasterFaults;
