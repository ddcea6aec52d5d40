import type { Fix } from "../../cluster/settings/index.js";

/** The reason why an operation failed. The CLI maps each reason to an error code, an explanation and a default suggested fix. */
export type Reason =
  | "usage"
  | "wrongValue"
  | "wrongSettings"
  | "notLoopback"
  | "otherMasters"
  | "startFailed"
  | "wrongDirectory"
  | "tooNew"
  | "portInUse"
  | "cannotRepair"
  | "cannotListen"
  /** The directory contains files that Trimast did not create. */
  | "foreignFiles"
  | "etcdData"
  | "apiUnreachable"
  | "certificatesMissing"
  | "diskFull"
  | "notWritable"
  /** The file system does not support what the store needs. */
  | "unfitDisk"
  | "unfinishedRestore"
  | "lostData"
  | "otherCluster"
  /** This machine cannot assign the API's virtual IP. */
  | "cannotHoldFront"
  | "notRunning"
  | "noSuchMaster"
  | "wrongMasterState"
  | "noResponse"
  | "clusterRunning"
  /** A process runs a different Trimast version than the CLI. */
  | "otherRelease"
  | "upgradeBlocked"
  | "rotationRefused"
  | "rotationUnfinished"
  | "locked"
  | "clusterFileBroken"
  | "noQuorum"
  | "notReady"
  /** The store or the API server did not serve a request in time. */
  | "notServed"
  | "processEnded"
  | "noEndpoint"
  | "storeRefused"
  | "apiRefused"
  | "snapshotUnreadable"
  | "directoryNotEmpty"
  | "clusterBackupUnreadable"
  | "recordingUnreadable"
  | "volumesFailed"
  | "etcdFlagUnsupported"
  | "etcdFlagUnknown"
  | "etcdFlagConflict"
  | "noNode"
  | "imageFailed"
  | "buildFailed"
  | "programFailed"
  /** The helper process that supervises a cluster has exited. */
  | "keeperEnded"
  | "wrongMachineState"
  | "cannotJoin"
  /** The cluster cannot do without the machine that was to be stopped or removed. */
  | "machineNeeded"
  | "recoveryNotNeeded"
  /** The machine failed a preflight check. */
  | "machineUnfit";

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
