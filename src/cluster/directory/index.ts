export {
  ClusterFileBroken,
  ClusterFileTooNew,
  isForeignClusterFile,
  isStopped,
  livingMasters,
  livingNodes,
  livingProcesses,
  livingSupervisor,
  readClusterFile,
  updateClusterFile,
  updateIfRoom,
  withMaster,
  withoutSupervisor,
} from "./cluster-file.js";
export { withoutOriginalProcesses } from "./copies.js";
export { watchForDirectoryRemoval } from "./directory-gone.js";
export { replaceFile, syncDirectory } from "./durable-file.js";
export { type ClusterFile, type ComponentProcess, type MasterProcess, requestLimitWarning } from "./formats.js";
export { defaultDataDir, detectClusterKind } from "./kind.js";
export {
  findUnfinishedSetup,
  isMachineDirectory,
  JOIN_PATH,
  MACHINE_DIRECTORY,
  MACHINE_FORMAT,
  type MachineFile,
  MachineFileBroken,
  type MasterSettings,
  machineFilePath,
  type NodeSettings,
  type OldMaster,
  type RecoveryInfo,
  readMachineFile,
  writeMachineFile,
} from "./machine-file.js";
export { hostsOf, isElsewhere, isEverywhere, isOnNetwork, isSpread } from "./machines.js";
export { ANY, claimName, clustersFolder, directoryOfName, givenName, namedDirectories, placeName, releaseName } from "./names.js";
export { lowestFree, type NodeGroup, type NodeRange, nextFirst, rangeText, readStages, type StagesFile } from "./node-groups.js";
export {
  BACKUP_FILE,
  clusterFolder,
  foreignFiles,
  hasTrimastWal,
  holdsEtcdData,
  isIgnoredFile,
  MEMBER_FOLDER,
  type OwnedFolder,
  removeOwned,
} from "./owned.js";
export {
  argumentsPath,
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
  REMOVED_FILE,
  STAGING_FOLDER,
  STORE_AUTHORITY,
  STORE_MEMBER,
  schedulerCopyPath,
  supervisorSocketPath,
} from "./paths.js";
export { isAlive, isDoubtful, killGroup, ownProcess, processState, signal } from "./process-state.js";
export { findMasters } from "./rebuild.js";
export { DirectoryNotEmpty, Restoration } from "./restoration.js";
export { readMark, throwIfRestoreUnfinished } from "./restore-mark.js";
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
} from "./started.js";
export { claimsFolder, type LocalVolume, listVolumes, localVolumes } from "./volumes.js";
