import type { Fix } from "../../cluster/settings/index.ts";

/** The reason why an operation failed. The CLI maps each reason to an error code, an explanation and a default suggested fix. */
export type Reason =
  /** The command was invoked incorrectly. */
  | "usage"
  /** A flag or an argument has an invalid value. */
  | "wrongValue"
  /** A configuration file is missing or invalid. */
  | "wrongSettings"
  /** A listen address is not a loopback address, which is allowed only with TLS. */
  | "notLoopback"
  /** The configured master names or peer addresses do not match those with which the data directory was created. */
  | "mastersMismatch"
  /** A master or another component could not start. */
  | "startFailed"
  /** The data or WAL directory belongs to a different cluster or member. */
  | "wrongDirectory"
  /** The data was written by a newer version of Trimast. */
  | "tooNew"
  | "portInUse"
  /** A master's data is damaged, and starting from it could lose acknowledged writes. */
  | "cannotRepair"
  /** The operating system did not allow binding to an address. */
  | "cannotListen"
  /** The directory contains files that Trimast did not create. */
  | "foreignFiles"
  /** The directory contains data in upstream etcd's own format. */
  | "etcdData"
  /** The masters run, but the API server does not respond at the address that clients use. */
  | "apiUnreachable"
  /** The CA files that all masters must share are missing on this machine. */
  | "certificatesMissing"
  | "diskFull"
  /** A file or directory cannot be read or written, because of its permissions or a read-only mount. */
  | "notWritable"
  /** The file system does not support locks or Unix sockets, which masters need in their data directory. */
  | "unsupportedFileSystem"
  /** A restore into the data directory was interrupted or is still running. */
  | "unfinishedRestore"
  /** A master has run before, but its data directory is empty now. */
  | "lostData"
  /** The masters do not all belong to the same cluster. */
  | "clusterMismatch"
  /** This machine cannot add the API's virtual IP to its network interface. */
  | "cannotAssignVirtualIp"
  /** No cluster is running in the data directory. */
  | "notRunning"
  | "noSuchMaster"
  /** The master is not in the state (running, paused or stopped) that the command requires. */
  | "wrongMasterState"
  /** A process did not react to a signal or a request in time. */
  | "noResponse"
  /** The command requires the cluster to be stopped. */
  | "clusterRunning"
  /** A process runs a different Trimast version than the CLI. */
  | "versionMismatch"
  /** The cluster version cannot be raised yet, for example because a member still runs an older version. */
  | "upgradeBlocked"
  /** The preconditions for rotating keys and certificates are not met. */
  | "rotationRefused"
  /** A key rotation is still waiting for some masters or nodes. */
  | "rotationUnfinished"
  /** Another process is using the data directory. */
  | "locked"
  /** cluster.json, which describes the cluster, is unreadable and cannot be rebuilt. */
  | "clusterFileBroken"
  | "noQuorum"
  /** The command timed out while waiting for a condition. */
  | "notReady"
  /** A request to the store or the API server timed out, or the server was unavailable. */
  | "unavailable"
  /** A master or a node that this command started has exited. */
  | "processEnded"
  /** None of the store's client endpoints accepts a connection. */
  | "noEndpoint"
  /** The store rejected a request. */
  | "storeRefused"
  /** The API server rejected a request. */
  | "apiRefused"
  | "snapshotUnreadable"
  | "directoryNotEmpty"
  /** The file with the cluster's keys and settings that accompanies a snapshot (FILE.cluster) is missing or damaged. */
  | "clusterBackupUnreadable"
  /** A file from `trimast record`, which records the changes in a cluster, cannot be replayed. */
  | "recordingUnreadable"
  /** The contents of persistent volumes could not be backed up or restored. */
  | "volumesFailed"
  /** A backup has encrypted objects, and the cluster would lack their key. */
  | "backupKeyMissing"
  /** `trimast etcd` was given an etcd flag that Trimast does not implement. */
  | "etcdFlagUnsupported"
  | "etcdFlagUnknown"
  /** The same setting is given both as a flag and as an ETCD_ environment variable. */
  | "etcdFlagConflict"
  /** The command needs a node that runs containers on this machine, and there is none. */
  | "noNode"
  /** A node reported an error for a container image. */
  | "imageFailed"
  /** A container image could not be built. */
  | "buildFailed"
  /** The user's program under test did not start. */
  | "programFailed"
  /** The keeper has exited. It is the helper process that manages the temporary cluster of `trimast run` or `trimast try`. */
  | "keeperEnded"
  /** The command conflicts with what `trimast init`, `join` or `recover` has already set up on this machine. */
  | "wrongMachineState"
  /** This machine could not join the cluster. */
  | "cannotJoin"
  /** The cluster still needs this machine: without it, the quorum would be lost, or its pods would have no node to move to. */
  | "machineNeeded"
  /** `trimast recover` was rejected, because it is only for a cluster that has permanently lost a majority of its masters. */
  | "recoveryNotNeeded"
  | "preflightFailed";

/** The expected failure of an operation (the logic behind a CLI command such as `up`, `join` or `restore`). */
export class OperationError extends Error {
  override readonly name = "OperationError";
  readonly reason: Reason;
  /** A suggested fix that overrides the default one for `reason`. */
  readonly fix: Fix | undefined;
  constructor(reason: Reason, message: string, options: { readonly fix?: Fix | undefined; readonly cause?: unknown } = {}) {
    super(message, { cause: options.cause });
    this.reason = reason;
    this.fix = options.fix;
  }
}
