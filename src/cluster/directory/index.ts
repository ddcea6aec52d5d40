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
} from "./cluster-file.js";
export { CommandLockTimeout, lockCommands, type ReportWarning, type Unlock, withCommandLock } from "./command-lock.js";
export { findPathBeforeMove, withoutOriginalProcesses } from "./copied-directory.js";
export { watchForDirectoryRemoval } from "./directory-gone.js";
export { moveDurably, replaceFile, syncDirectory, syncFile, syncTree } from "./durable-file.js";
export { type ClusterFile, type ComponentProcess, type MasterProcess, requestLimitWarning, type SpareMaster } from "./formats.js";
export { defaultDataDir, detectClusterKind } from "./kind.js";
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
} from "./machine-file.js";
export { hasRemoteMasters, isNetworkedCluster, isRemoteMaster, listMasterHosts } from "./machines.js";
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
} from "./member-layout.js";
export {
  ANY,
  claimName,
  clustersFolder,
  directoryOfName,
  getClusterNameOfDirectory,
  listNamedClusters,
  placeName,
  unregisterClusterName,
} from "./names.js";
export { formatNodeRange, lowestFree, type NodeGroup, type NodeRange, nextFirst, readStages, type StagesFile } from "./node-groups.js";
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
} from "./owned.js";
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
} from "./paths.js";
export { isAlive, isPidAmbiguous, killGroup, ownProcess, processState, signal } from "./process-state.js";
export { findMasters } from "./rebuild.js";
export { readRestoreMarker, throwIfRestoreRuns, throwIfRestoreUnfinished } from "./restore-marker.js";
export { RestoreTransaction } from "./restore-transaction.js";
export { DirectoryNotEmpty } from "./restored-files.js";
export { DirectoryLocked, FrontRefused, MasterFailed, MastersEnded, NotReadyInTime, StartRefused } from "./start-failures.js";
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
} from "./start-record.js";
export { claimsFolder, type LocalVolume, listVolumes, localVolumes } from "./volumes.js";
