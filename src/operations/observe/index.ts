export { existingKubeconfig } from "./kubeconfig.js";
export { masterName, masterNames } from "./names.js";
export { endedAfterStart, Started } from "./started.js";
export {
  clusterIn,
  copyError,
  observe,
  observeEverywhere,
  refOfMember,
  refuseBesideOriginal,
  runningKubeconfig,
  withRemoteMembers,
} from "./view.js";
