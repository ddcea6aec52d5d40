export { Application, type ApplicationOptions, type ApplicationSummary, nameOfReplica, PATIENCE_MS } from "./application.js";
export { type ChaosReport, runChaos } from "./chaos.js";
export { collectEvidence } from "./evidence.js";
export { journalsPath, prepareJournals } from "./files.js";
export { type ConnectedInstances, type Instances, type RunningCluster, reserveInstances } from "./instances.js";
export { mergeEvidence, mergeReports } from "./merge.js";
