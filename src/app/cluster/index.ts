export { nearest } from "../../lib/base/index.js";
export { type ProcessRef, refOf, rssBytesOf } from "../../lib/host/process/index.js";
export { advise, CLUSTER_KINDS, type ClusterKind, type Problem } from "./advice.js";
export { clientEnvironment } from "./client-environment.js";
export { peersOf } from "./config/addresses.js";
export type { AuditWebhookSettings } from "./config/audit-webhook.js";
export { type BackupSettings, DEFAULT_BACKUPS } from "./config/backups.js";
export { AUTO_COMPACTION } from "./config/compaction.js";
export { COMPONENTS, LOOPS, type Loop, type OwnProcess, ROLES, type Role } from "./config/components.js";
export { parseDuration, parseGoDuration } from "./config/duration.js";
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
export { type Resolution, resolveSpec, type SpecSources } from "./config/resolve.js";
export {
  isMastersCount,
  type MastersCount,
  readClusterConfig,
  readSettingsFile,
  shippedCluster,
  shippedPath,
} from "./config/shipped.js";
export { tlsFiles } from "./config/tls-files.js";
export { oneOf } from "./config/values.js";
export {
  ClusterFileBroken,
  ClusterFileTooNew,
  isForeignClusterFile,
  isStopped,
  livingMasters,
  livingProcesses,
  livingSupervisor,
  readClusterFile,
  updateClusterFile,
  updateIfRoom,
  withMaster,
  withoutSupervisor,
} from "./directory/cluster-file.js";
export { withOwnProcesses } from "./directory/copies.js";
export { whenDirectoryIsGone } from "./directory/directory-gone.js";
export { replaceFile, syncDirectory } from "./directory/durable-file.js";
export { type ClusterFile, type MasterProcess, requestLimitWarning } from "./directory/formats.js";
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
} from "./directory/machine-file.js";
export { claimName, clustersFolder, givenName, namedDirectories, releaseName } from "./directory/names.js";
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
} from "./directory/owned.js";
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
} from "./directory/paths.js";
export { findMasters } from "./directory/rebuild.js";
export { DirectoryNotEmpty, Restoration } from "./directory/restoration.js";
export { readMark, refuseUnfinishedRestore } from "./directory/restore-mark.js";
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
} from "./directory/started.js";
export { claimsFolder, type LocalVolume, listVolumes, localVolumes } from "./directory/volumes.js";
export { clusterKindOf } from "./kind.js";
export * as CLUSTER_LIMITS from "./limits.js";
export { type Links, linksOf, mastersDown } from "./links.js";
export { isLoopback } from "./loopback.js";
export { hostsOf, isElsewhere, isOnNetwork, isSpread } from "./machines.js";
export { NODE_ANNOTATIONS, WORKER_VARIABLE } from "./node-reports.js";
export { type FrontProxy, temporaryFrontProxy } from "./pki/front-proxy.js";
export { KeyRing, type RingKey, type RingName } from "./pki/key-ring.js";
export { type Access, accessParts, contextName, kubeconfigPath, kubeconfigText } from "./pki/kubeconfig.js";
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
} from "./pki/machine-pki.js";
export { ensurePki, type Pki, readPki, signerOf, temporaryPki } from "./pki/pki.js";
export { isTimely, KeyDamaged, namesHost } from "./pki/pki-files.js";
export {
  firstExpiry,
  futureBeginning,
  keepCertificates,
  prepareOwnCertificates,
  renewIfDue,
  SET_CLOCK,
  waitForClock,
} from "./pki/renewal.js";
export { type ContainerNode, containerNodeNames, containerNodes, firstName } from "./processes/container-nodes.js";
export { ControlRefused, ControlUnreachable, controlGet, controlPost } from "./processes/control-client.js";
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
  type MasterStatus,
  type NamesRequest,
  type OwnFaults,
  type PeerAddressRequest,
  type PeerFaultView,
  type ProbeAnswer,
  type RivalStatus,
  type StartOthersAnswer,
  type StartOthersRequest,
  type StartRefusal,
  type StopRequest,
} from "./processes/control-protocol.js";
export { type ControlServer, serveControl } from "./processes/control-server.js";
export { DASHBOARD_URL, dashboardLink } from "./processes/dashboard.js";
export { type NodeGroup, type NodeRange, rangeText, readStages, type StagesFile } from "./processes/node-groups.js";
export { killNode, type NodeState, type NodeView, restartNode, startNode, stopNode, viewOfNode } from "./processes/node-life.js";
export { addNodeGroup, forgetNodeGroups, type NodesArguments, nodeGroupsOf, nodesPlan } from "./processes/nodes.js";
export { keepOwnLogShort } from "./processes/own-log.js";
export {
  endForSuccessors,
  ProcessLate,
  processPlans,
  type StartedProcess,
  startProcess,
  stopProcesses,
} from "./processes/own-processes.js";
export { describePortOwner, isPortOfOthers, ownerOfPort } from "./processes/port-owner.js";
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
} from "./processes/ports.js";
export type { ProcessArguments, ProcessMessage, ProcessPlan } from "./processes/process-plan.js";
export { isAlive, isDoubtful, processState, signal } from "./processes/process-state.js";
export {
  bundled,
  ENGINE_FLAGS,
  MASTER_ENVIRONMENT,
  ownProgram,
} from "./processes/spawn.js";
export { type Lent, Supervisor, type SupervisorEvent } from "./processes/supervisor.js";
export { quoted } from "./quoted.js";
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
export { VERSION } from "./version.js";
