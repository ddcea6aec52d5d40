import type { Fix } from "../../cluster/settings/index.js";

/** Why an operation failed or refused. The command line has an error code, an explanation and a default fix for each reason. */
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
  | "foreignFiles"
  | "etcdData"
  | "apiUnreachable"
  | "certificatesMissing"
  | "diskFull"
  | "notWritable"
  | "unfitDisk"
  | "unfinishedRestore"
  | "lostData"
  | "otherCluster"
  | "cannotHoldFront"
  | "notRunning"
  | "noSuchMaster"
  | "wrongMasterState"
  | "noResponse"
  | "clusterRunning"
  | "otherRelease"
  | "upgradeBlocked"
  | "rotationRefused"
  | "rotationUnfinished"
  | "locked"
  | "clusterFileBroken"
  | "noQuorum"
  | "notReady"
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
  | "keeperEnded"
  | "wrongMachineState"
  | "cannotJoin"
  | "machineNeeded"
  | "recoveryNotNeeded"
  | "machineUnfit";

/** The expected failure of an operation (the logic behind a CLI command such as `up`, `join` or `restore`). */
export class OperationError extends Error {
  override readonly name = "OperationError";
  readonly reason: Reason;
  /** The next step for the user, if the reason's usual one does not fit. */
  readonly fix: Fix | undefined;
  constructor(reason: Reason, message: string, options: { readonly fix?: Fix | undefined; readonly cause?: unknown } = {}) {
    super(message, { cause: options.cause });
    this.reason = reason;
    this.fix = options.fix;
  }
}
