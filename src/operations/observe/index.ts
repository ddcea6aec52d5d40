export { type Failover, measureFailover } from "./failover.ts";
export { existingKubeconfig } from "./kubeconfig.ts";
export { openMasterLogs } from "./logs.ts";
export { parseMasterNames, requireMasterName } from "./names.ts";
export { openRaftReports } from "./raft.ts";
export { exitedAfterStartError, StartedProcesses } from "./started.ts";
export {
  copiedDirectoryError,
  isTooOld,
  observeLocalCluster,
  observeWholeCluster,
  requireClusterFile,
  requireLocalProcess,
  requireRunningKubeconfigPath,
  runsElsewhereError,
  throwIfCopyOfRunningCluster,
  throwIfTooOld,
  withRemoteMembers,
} from "./view.ts";
