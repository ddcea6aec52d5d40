export { existingKubeconfig } from "./kubeconfig.js";
export { masterName, masterNames } from "./names.js";
export { endedAfterStart, Started } from "./started.js";
export {
  clusterIn,
  copyError,
  observe,
  observeEverywhere,
  refOfMember,
  refuseIfOriginalRuns,
  runningKubeconfig,
  withRemoteMembers,
} from "./view.js";
