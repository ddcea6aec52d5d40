export { Application, type ApplicationOptions, type ApplicationSummary, nameOfReplica, PATIENCE_MS } from "./application.ts";
export { type ChaosReport, runChaos } from "./chaos.ts";
export { collectEvidence } from "./evidence.ts";
export { journalsPath, prepareJournals } from "./files.ts";
export { type ConnectedInstances, type Instances, type RunningCluster, reserveInstances } from "./instances.ts";
export { mergeEvidence, mergeReports } from "./merge.ts";
