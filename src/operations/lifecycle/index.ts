export { explainMasterFailure } from "./master-errors.js";
export { explainNodeFailure, restartNodes, splitNames, startNodes } from "./nodes.js";
export { type DeleteOptions, deleteClusterFiles, resetCluster } from "./reset.js";
export { membersAmong, readStartSettings, type StartEvent, startCluster, startWhatIsDown } from "./start.js";
export { stopCluster } from "./stop.js";
