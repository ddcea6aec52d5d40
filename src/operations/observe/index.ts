export { existingKubeconfig } from "./kubeconfig.js";
export { parseMasterNames, requireMasterName } from "./names.js";
export { exitedAfterStartError, StartedProcesses } from "./started.js";
export {
  copyError,
  observeEverywhere,
  observeLocalCluster,
  requireClusterFile,
  requireLocalProcess,
  runningKubeconfig,
  throwIfOriginalIsRunning,
  withRemoteMembers,
} from "./view.js";
