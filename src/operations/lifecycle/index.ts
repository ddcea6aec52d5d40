export { wrapMasterError } from "./master-errors.ts";
export { withMembershipLock } from "./membership-lock.ts";
export { restartNodes, splitNodeAndMasterNames, startNodes, wrapNodeError } from "./nodes.ts";
export { recallRetiredMaster } from "./recall.ts";
export type { ResetLosses } from "./reset.ts";
export { type DeleteOptions, deleteClusterFiles, resetCluster } from "./reset.ts";
export { readStartSettings, type StartEvent, selectLocalMembers, startCluster, startStoppedComponents } from "./start.ts";
export { stopCluster } from "./stop.ts";
export { stopNamedMasters } from "./stop-masters.ts";
