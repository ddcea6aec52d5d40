export { nearest } from "../../lib/base/index.js";
export { type ProcessRef, refOf, rssBytesOf } from "../../lib/host/process/index.js";
export { advise, CLUSTER_KINDS, type ClusterKind, type Problem } from "./advice.js";
export { clientEnvironment } from "./client-environment.js";
export {
  BackupUnreadable,
  type ClusterBackup,
  ClusterBackupUnreadable,
  checksumOf,
  clusterBackupFrom,
  clusterBackupOf,
  clusterBackupPath,
  clusterBackupText,
  hasOtherKeys,
  placeKeys,
  readClusterBackup,
  volumesBackupPath,
} from "./cluster-backup.js";
export {
  ClusterFileBroken,
  ClusterFileTooNew,
  isForeignClusterFile,
  livingMasters,
  livingProcesses,
  livingSupervisor,
  readClusterFile,
  updateClusterFile,
  updateIfRoom,
  withMaster,
  withoutSupervisor,
} from "./cluster-file.js";
export { COMPONENTS, LOOPS, type Loop, type OwnProcess, ROLES, type Role, refuseRoles } from "./components.js";
export { peersOf } from "./config/addresses.js";
export type { AuditWebhookSettings } from "./config/audit-webhook.js";
export { type BackupSettings, DEFAULT_BACKUPS } from "./config/backups.js";
export { AUTO_COMPACTION } from "./config/compaction.js";
export { changedKeys, effectiveKeys, effectiveText } from "./config/effective.js";
export { ConfigError, SettingsRefused } from "./config/error.js";
export { type FlagKind, type Keys, Refusal, type Settings } from "./config/key.js";
export {
  CLUSTER_WIDE,
  DEFAULT_STORE,
  namedSettingFiles,
  nameInFile,
  SERVING,
  STORE,
  type StoreSettings,
  TLS,
  TLS_CLIENT,
  TLS_PEER,
} from "./config/keys.js";
export { type Layer, type Provenance, provenanceOf, storedLayer } from "./config/layers.js";
export type { FileSettings } from "./config/parse.js";
export { type Resolution, resolveSpec, type SpecSources } from "./config/resolve.js";
export { tlsFiles } from "./config/tls-files.js";
export { oneOf } from "./config/values.js";
export { type ContainerNode, containerNodeNames, containerNodes, firstName } from "./container-nodes.js";
export { ControlRefused, ControlUnreachable, controlGet, controlPost } from "./control-client.js";
export {
  type BackupStatus,
  type ClusterMember,
  type DiskFault,
  type FaultRequest,
  type FaultRequests,
  type FrontStatus,
  isHealthy,
  type LinkState,
  type MasterFailure,
  type MasterMessage,
  type MasterProgram,
  type MasterStatus,
  type NamesRequest,
  type OwnFaults,
  type PeerAddressRequest,
  type PeerFaultView,
  type ProbeAnswer,
  type RivalStatus,
  SERVE,
  type StartOthersAnswer,
  type StartOthersRequest,
  type StartRefusal,
  type StopRequest,
} from "./control-protocol.js";
export { type ControlServer, serveControl } from "./control-server.js";
export { DASHBOARD_URL, dashboardLink } from "./dashboard.js";
export { whenDirectoryIsGone } from "./directory-gone.js";
export { replaceFile, syncDirectory } from "./durable-file.js";
export { parseDuration, parseGoDuration } from "./duration.js";
export { type ClusterFile, type MasterProcess, requestLimitWarning } from "./formats.js";
export { FRONT_PROXY_NAME, type FrontProxy, temporaryFrontProxy } from "./front-proxy.js";
export { KeyRing, type RingKey, type RingName } from "./key-ring.js";
export { clusterKindOf } from "./kind.js";
export { type Access, accessParts, contextName, kubeconfigPath, kubeconfigText } from "./kubeconfig.js";
export * as CLUSTER_LIMITS from "./limits.js";
export { type Links, linksOf, mastersDown } from "./links.js";
export { isLoopback } from "./loopback.js";
export {
  findUnfinishedSetup,
  isMachineDirectory,
  JOIN_PATH,
  MACHINE_DIRECTORY,
  MACHINE_FORMAT,
  type MachineFile,
  MachineFileBroken,
  type MachinePhase,
  type MasterSettings,
  machineFilePath,
  type NodeSettings,
  type OldMaster,
  type RecoveryFacts,
  readMachineFile,
  writeMachineFile,
} from "./machine-file.js";
export {
  adminAccess,
  apiAddress,
  apiNames,
  makeMachineFolders,
  missingShared,
  placeSharedKeys,
  prepareCertificates,
  type SharedKeys,
  sharedKeys,
  storeClient,
} from "./machine-pki.js";
export { hostsOf, isElsewhere, isOnNetwork, isSpread } from "./machines.js";
export { claimName, clustersFolder, givenName, namedDirectories, releaseName } from "./names.js";
export { type NodeGroup, type NodeRange, rangeText, readStages, type StagesFile } from "./node-groups.js";
export { killNode, type NodeState, type NodeView, restartNode, startNode, stopNode, viewOfNode } from "./node-life.js";
export { NODE_ANNOTATIONS, WORKER_VARIABLE } from "./node-reports.js";
export { addNodeGroup, forgetNodeGroups, type NodesArguments, nodeGroupsOf, nodesPlan } from "./nodes.js";
export { keepOwnLogShort } from "./own-log.js";
export { endForSuccessors, ProcessLate, processPlans, type StartedProcess, startProcess, stopProcesses } from "./own-processes.js";
export {
  BACKUP_FILE,
  clusterFolder,
  foreignFiles,
  holdsEtcdData,
  holdsOurLog,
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
  IDENTITY_FILE,
  isSchedulerCopy,
  logDirectory,
  logPath,
  masterDirectory,
  ownCertificate,
  pkiDirectory,
  REMOVED_FILE,
  STAGING_FOLDER,
  schedulerCopyPath,
  supervisorSocketPath,
} from "./paths.js";
export { ensurePki, type Pki, readPki, signerOf, temporaryPki } from "./pki.js";
export { isTimely, KeyDamaged, namesHost } from "./pki-files.js";
export { describePortOwner, isPortOfOthers, ownerOfPort } from "./port-owner.js";
export {
  answersAt,
  freePorts,
  frontTaken,
  isOwnAddress,
  offLoopback,
  type PortTaken,
  portsOfCluster,
  portsTaken,
  withFreeApiPorts,
  withFreePorts,
  withoutApi,
  withoutTakenPorts,
} from "./ports.js";
export type { ProcessArguments, ProcessMessage, ProcessPlan } from "./process-plan.js";
export { type ClusterProcess, isAlive, isDoubtful, processState, signal } from "./process-state.js";
export { quoted } from "./quoted.js";
export { findMasters } from "./rebuild.js";
export { firstExpiry, futureBeginning, keepCertificates, prepareOwnCertificates, renewIfDue, SET_CLOCK, waitForClock } from "./renewal.js";
export { DirectoryNotEmpty, Restoration } from "./restoration.js";
export { readMark, refuseUnfinishedRestore } from "./restore-mark.js";
export { isMastersCount, type MastersCount, readClusterConfig, readSettingsFile, SHIPPED, shippedCluster, shippedPath } from "./shipped.js";
export { bundled, ENGINE_FLAGS, MASTER_ENVIRONMENT, masterProgram, ownProgram, type SpawnedMaster, spawnMaster } from "./spawn.js";
export {
  type ClusterSpec,
  componentSettings,
  GRPC_ADAPTERS,
  type GrpcAdapter,
  isOpenToAll,
  type MasterArguments,
  type MasterSpec,
  rolesIn,
  type ServiceCommand,
  type ServingSettings,
} from "./spec.js";
export { DirectoryLocked, FrontRefused, MasterFailed, MastersEnded, NotReadyInTime, StartRefused } from "./start-failures.js";
export {
  hasLogDisk,
  hasLostData,
  holdsMemberData,
  isRemovedMaster,
  lostDataRefusal,
  readStartRecord,
  refuseLostData,
  type StartRecord,
  startRecordPath,
  writeStartRecord,
} from "./started.js";
export { type Lent, Supervisor, type SupervisorEvent, type SupervisorOptions } from "./supervisor.js";
export { VERSION } from "./version.js";
export { claimsFolder, type LocalVolume, listVolumes, localVolumes } from "./volumes.js";
