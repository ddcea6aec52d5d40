export { explainMasterFailure } from "./master-errors.js";
export { explainNodeFailure, restartNodes, splitNames, startNodes } from "./nodes.js";
export { type DeleteOptions, deleteClusterFiles, resetCluster } from "./reset.js";
export { readStartSettings, type StartEvent, selectLocalMembers, startCluster, startStoppedComponents } from "./start.js";
export { stopCluster } from "./stop.js";
