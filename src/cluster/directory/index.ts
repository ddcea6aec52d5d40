export {
  ClusterFileBroken,
  ClusterFileTooNew,
  findLiveSupervisor,
  isForeignClusterFile,
  isStopped,
  listLiveMasters,
  listLiveProcesses,
  livingNodes,
  lockFile,
  readClusterFile,
  updateClusterFile,
  updateClusterFileUnlessDiskFull,
  withMaster,
  withoutSupervisor,
  withProcessStates,
} from "./cluster-file.ts";
export { CommandLockTimeout, lockCommands, type ReportWarning, type Unlock, withCommandLock } from "./command-lock.ts";
export { findPathBeforeMove, withoutOriginalProcesses } from "./copied-directory.ts";
export { watchForDirectoryRemoval } from "./directory-gone.ts";
export { moveDurably, replaceFile, syncDirectory, syncFile, syncTree } from "./durable-file.ts";
export { type ClusterFile, type ComponentProcess, type MasterProcess, requestLimitWarning, type SpareMaster } from "./formats.ts";
export { type FormerData, planFormerData } from "./former-data.ts";
export { defaultDataDir, detectClusterKind } from "./kind.ts";
export { type LogLine, tailLog } from "./log-tail.ts";
export {
  findUnfinishedSetup,
  ignoresRecovery,
  isMachineDirectory,
  JOIN_PATH,
  MACHINE_DIRECTORY,
  MACHINE_FORMAT,
  type MachineFile,
  MachineFileBroken,
  type MasterSettings,
  machineFilePath,
  markAsIgnoringRecovery,
  type NodeSettings,
  type OldMaster,
  type RecoveryInfo,
  readMachineFile,
  writeMachineFile,
} from "./machine-file.ts";
export { hasRemoteMasters, isNetworkedCluster, isRemoteMaster, listMasterHosts } from "./machines.ts";
export {
  adviseSetAside,
  CONVERSION_FOLDER,
  etcdDatabasePath,
  findFreePath,
  findStoreFolder,
  hasPlaceholder,
  hasStagedConversion,
  hasTrimastWal,
  holdsEtcdData,
  listFlatData,
  listFolder,
  listNestedData,
  nestedStoreFolder,
  requireStoreFolder,
  throwIfBothLayouts,
  throwIfCopiedPlaceholder,
  writePlaceholder,
} from "./member-layout.ts";
export {
  ANY,
  claimName,
  clustersFolder,
  directoryOfName,
  getClusterNameOfDirectory,
  listNamedClusters,
  placeName,
  unregisterClusterName,
} from "./names.ts";
export { formatNodeRange, lowestFree, type NodeGroup, type NodeRange, nextFirst, readStages, type StagesFile } from "./node-groups.ts";
export {
  BACKUP_FILE,
  clusterFolder,
  isFolder,
  isIgnoredFile,
  isLogFile,
  isMemberData,
  listUnrelatedFiles,
  MEMBER_FOLDER,
  type OwnedFolder,
  ownedPath,
  removeTrimastFiles,
} from "./owned.ts";
export {
  adviseOnRetiredVoter,
  argumentsPath,
  backupsDirectory,
  chaosSocketPath,
  clusterCertificate,
  clusterFilePath,
  controlSocketPath,
  DEFAULT_DATA_DIR,
  IDENTITY_FILE,
  isSchedulerCopy,
  logDirectory,
  logPath,
  masterDirectory,
  ownCertificate,
  pkiDirectory,
  RECORD_LOCK_FILE,
  REMOVED_FILE,
  recoveryDirectory,
  STAGING_FOLDER,
  STORE_AUTHORITY,
  STORE_MEMBER,
  schedulerCopyPath,
  supervisorSocketPath,
} from "./paths.ts";
export { isAlive, isPidAmbiguous, killGroup, ownProcess, processState, signal } from "./process-state.ts";
export { findMasters } from "./rebuild.ts";
export { diagnoseRestoreInPlace, readRestoreMarker, throwIfRestoreRuns, throwIfRestoreUnfinished } from "./restore-marker.ts";
export { RestoreTransaction } from "./restore-transaction.ts";
export { DirectoryNotEmpty } from "./restored-files.ts";
export { DirectoryLocked, FrontRefused, MasterFailed, MastersEnded, NotReadyInTime, StartRefused } from "./start-failures.ts";
export {
  hasLostData,
  hasMemberData,
  hasSeparateWalDir,
  isRemovedMaster,
  lostDataError,
  readStartRecord,
  type StartRecord,
  startRecordPath,
  throwIfDataLost,
  writeStartRecord,
} from "./start-record.ts";
export { claimsFolder, type LocalVolume, listVolumes, localVolumes } from "./volumes.ts";
