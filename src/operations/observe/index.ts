export { type Failover, measureFailover } from "./failover.js";
export { existingKubeconfig } from "./kubeconfig.js";
export { openMasterLogs } from "./logs.js";
export { parseMasterNames, requireMasterName } from "./names.js";
export { exitedAfterStartError, StartedProcesses } from "./started.js";
export {
  copiedDirectoryError,
  observeLocalCluster,
  observeWholeCluster,
  requireClusterFile,
  requireLocalProcess,
  requireRunningKubeconfigPath,
  runsElsewhereError,
  throwIfCopyOfRunningCluster,
  withRemoteMembers,
} from "./view.js";
