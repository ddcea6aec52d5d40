export { wrapMasterError } from "./master-errors.js";
export { withMembershipLock } from "./membership-lock.js";
export { restartNodes, splitNodeAndMasterNames, startNodes, wrapNodeError } from "./nodes.js";
export { recallRetiredMaster } from "./recall.js";
export type { ResetLosses } from "./reset.js";
export { type DeleteOptions, deleteClusterFiles, resetCluster } from "./reset.js";
export { readStartSettings, type StartEvent, selectLocalMembers, startCluster, startStoppedComponents } from "./start.js";
export { stopCluster } from "./stop.js";
export { stopNamedMasters } from "./stop-masters.js";
