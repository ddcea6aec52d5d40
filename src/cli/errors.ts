import type { MasterFailure, StartRefusal } from "../cluster/control/index.ts";
import { ControlUnreachable, isInImage } from "../cluster/control/index.ts";
import {
  ClusterFileBroken,
  ClusterFileTooNew,
  CommandLockTimeout,
  DirectoryLocked,
  DirectoryNotEmpty,
  FrontRefused,
  MachineFileBroken,
  MasterFailed,
  MastersEnded,
  NotReadyInTime,
  StartRefused,
} from "../cluster/directory/index.ts";
import { RunsInOtherContainer } from "../cluster/lock/index.ts";
import { FaultRefused } from "../cluster/members/index.ts";
import { KeyDamaged } from "../cluster/pki/index.ts";
import type { Fix } from "../cluster/settings/index.ts";
import { advise, ConfigError, resolveFix, SettingsRefused } from "../cluster/settings/index.ts";
import { classifyWriteFailure, errnoName } from "../lib/host/folders/index.ts";
import { BackupUnreadable } from "../master/backups/index.ts";
import { OperationError, type Reason } from "../operations/base/index.ts";
import { EtcdError } from "../store/etcd/api/index.ts";
import { ERRORS, type ErrorCode } from "./error-table.ts";
import type { ExitCode } from "./exit-codes.ts";

export { ERRORS, type ErrorCode } from "./error-table.ts";
export { EXIT, type ExitCode } from "./exit-codes.ts";

const NOT_WRITABLE_IN_IMAGE =
  "the image does not run as root: pass the owner of that path as --user, or put the data below /var/lib/etcd, /var/etcd or /etcd-data, with a volume there";

/** An error with what happened, why, and the next command to type. */
export class CliError extends Error {
  override readonly name = "CliError";
  readonly code: ErrorCode;
  readonly fix: Fix;
  readonly exit: ExitCode;
  constructor(code: ErrorCode, what: string, options: { readonly fix?: Fix; readonly exit?: ExitCode; readonly cause?: unknown } = {}) {
    super(what, { cause: options.cause });
    this.code = code;
    this.fix = options.fix ?? (code === "TE0116" && isInImage() ? NOT_WRITABLE_IN_IMAGE : ERRORS[code].fix);
    this.exit = options.exit ?? ERRORS[code].exit;
  }
}

const OF_REASON = {
  usage: "TE0001",
  wrongValue: "TE0002",
  wrongSettings: "TE0101",
  notLoopback: "TE0102",
  mastersMismatch: "TE0103",
  startFailed: "TE0104",
  wrongDirectory: "TE0105",
  tooNew: "TE0106",
  portInUse: "TE0107",
  cannotRepair: "TE0108",
  cannotListen: "TE0109",
  foreignFiles: "TE0110",
  etcdData: "TE0111",
  apiUnreachable: "TE0113",
  certificatesMissing: "TE0114",
  diskFull: "TE0115",
  notWritable: "TE0116",
  unsupportedFileSystem: "TE0117",
  unfinishedRestore: "TE0118",
  lostData: "TE0119",
  clusterMismatch: "TE0120",
  cannotAssignVirtualIp: "TE0130",
  notRunning: "TE0201",
  noSuchMaster: "TE0202",
  wrongMasterState: "TE0203",
  noResponse: "TE0204",
  clusterRunning: "TE0206",
  versionMismatch: "TE0207",
  upgradeBlocked: "TE0208",
  rotationRefused: "TE0251",
  rotationUnfinished: "TE0252",
  locked: "TE0301",
  clusterFileBroken: "TE0302",
  noQuorum: "TE0401",
  notReady: "TE0402",
  unavailable: "TE0403",
  processEnded: "TE0404",
  noEndpoint: "TE0501",
  storeRefused: "TE0502",
  apiRefused: "TE0503",
  snapshotUnreadable: "TE0601",
  directoryNotEmpty: "TE0602",
  clusterBackupUnreadable: "TE0603",
  recordingUnreadable: "TE0604",
  volumesFailed: "TE0605",
  backupKeyMissing: "TE0606",
  etcdFlagUnsupported: "TE0701",
  etcdFlagUnknown: "TE0702",
  etcdFlagConflict: "TE0703",
  noNode: "TE0801",
  imageFailed: "TE0802",
  buildFailed: "TE0803",
  programFailed: "TE0901",
  keeperEnded: "TE0003",
  wrongMachineState: "TE1001",
  cannotJoin: "TE1002",
  machineNeeded: "TE1003",
  recoveryNotNeeded: "TE1004",
  preflightFailed: "TE1005",
} as const satisfies Record<Reason, ErrorCode>;

/** Why a master did not start. */
export const OF_FAILURE = {
  locked: "TE0301",
  wrongDirectory: "TE0105",
  portInUse: "TE0107",
  tooNew: "TE0106",
  corrupt: "TE0108",
  noRoom: "TE0115",
  notWritable: "TE0116",
  unfit: "TE0117",
  other: "TE0104",
} as const satisfies Record<MasterFailure["code"], ErrorCode>;

const OF_REFUSAL = { restoring: "TE0118", lostData: "TE0119", otherCluster: "TE0120", force: "TE0121" } as const satisfies Record<
  StartRefusal["reason"],
  ErrorCode
>;

/** Returns the refused start that caused an error, whether it happened in this process or in a master's. */
export function refusalOf(error: unknown): StartRefusal | undefined {
  if (error instanceof MasterFailed) return error.failure.refusal;
  return error instanceof StartRefused ? error.refusal : undefined;
}

/** Anything that was thrown, as one row of the table. `placeOf` finds out what the system did not say. */
export function toCliError(error: unknown, placeOf?: () => string | undefined): CliError {
  if (error instanceof CliError) return error;
  if (error instanceof OperationError)
    return new CliError(OF_REASON[error.reason], error.message, { ...(error.fix && { fix: error.fix }), cause: error.cause });
  const refusal = refusalOf(error);
  if (refusal !== undefined) return new CliError(OF_REFUSAL[refusal.reason], refusal.what, { fix: refusal.fix, cause: error });
  if (error instanceof SettingsRefused)
    return new CliError(error.reason === "identity" ? "TE0103" : "TE0101", error.message, {
      cause: error,
      ...(error.fix && { fix: error.fix }),
    });
  if (error instanceof ConfigError) return new CliError("TE0101", error.message, { cause: error });
  if (error instanceof MasterFailed) {
    const code = OF_FAILURE[error.failure.code];
    return new CliError(code, error.message, { fix: (kind) => resolveFix(ERRORS[code].fix, kind, error.master), cause: error });
  }
  if (error instanceof RunsInOtherContainer)
    return new CliError("TE0301", error.message, { fix: "repeat the command there, or stop it there first", cause: error });
  if (error instanceof DirectoryLocked) return new CliError("TE0301", error.message, { fix: "end that process first", cause: error });
  if (error instanceof CommandLockTimeout)
    return new CliError("TE0301", error.message, { fix: "resume or end that command, then repeat this one", cause: error });
  if (error instanceof FaultRefused) return new CliError(error.isMalformed ? "TE0002" : "TE0203", error.message, { fix: error.fix });
  if (error instanceof ControlUnreachable) return new CliError("TE0204", error.message, { cause: error });
  if (error instanceof MastersEnded) return new CliError("TE0104", error.message, { cause: error });
  if (error instanceof NotReadyInTime && error.waiting.length > 0)
    return new CliError("TE0402", error.message, {
      fix: (kind) => `trimast verify; for a large store: ${advise("mastersDown", kind)}`,
      cause: error,
    });
  if (error instanceof NotReadyInTime) return new CliError("TE0402", error.message, { cause: error });
  if (error instanceof ClusterFileTooNew) return new CliError("TE0106", error.message, { cause: error });
  if (error instanceof MachineFileBroken)
    return new CliError("TE1001", error.message, {
      fix: "put it back from a copy; or move the data directory away and join again",
      cause: error,
    });
  if (error instanceof ClusterFileBroken) return new CliError("TE0302", error.message, { cause: error });
  if (error instanceof BackupUnreadable) return new CliError("TE0601", error.message, { cause: error });
  if (error instanceof DirectoryNotEmpty) return new CliError("TE0602", error.message, { cause: error });
  if (error instanceof FrontRefused) return new CliError("TE0130", error.message, { fix: error.fix, cause: error });
  if (error instanceof KeyDamaged) return new CliError("TE0112", error.message, { fix: error.fix, cause: error });
  if (error instanceof EtcdError && error.code === "userEmpty")
    return new CliError("TE0502", error.message, {
      fix: "the store requires authentication: add --user NAME:PASSWORD, or set TRIMAST_USER=NAME:PASSWORD",
      cause: error,
    });
  if (error instanceof EtcdError && error.code === "permissionDenied")
    return new CliError("TE0502", error.message, {
      fix: "use another --user, or let root grant the permission: trimast etcdctl role grant-permission --help",
      cause: error,
    });
  if (error instanceof EtcdError && error.code === "requestTooLarge")
    return new CliError("TE0502", error.message, {
      fix: "send less, or raise spec.store.maxRequest (see docs/setup/configuration.md)",
      cause: error,
    });
  if (error instanceof EtcdError) return new CliError("TE0502", error.message, { cause: error });
  const failure = classifyWriteFailure(error);
  if (failure !== undefined) {
    const { message: told, path } = error as NodeJS.ErrnoException;
    // Node has only its number.
    const message = told.startsWith("Unknown") && errnoName(error as NodeJS.ErrnoException) === "EDQUOT" ? "your quota is used up" : told;
    const place = path ?? placeOf?.();
    return new CliError(OF_FAILURE[failure], place === undefined || message.includes(place) ? message : `${place}: ${message}`, {
      cause: error,
    });
  }
  return new CliError("TE0003", error instanceof Error ? error.message : String(error), { cause: error });
}
