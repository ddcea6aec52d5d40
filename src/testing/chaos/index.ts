export { Application, type ApplicationOptions, type ApplicationSummary, PATIENCE_MS } from "./application.js";
export { type ChaosReport, runChaos } from "./chaos.js";
export { gapDurationMs } from "./client.js";
export { journalsPath, prepareJournals } from "./files.js";
export { type ConnectedInstances, type Instances, type RunningCluster, reserveInstances } from "./instances.js";
export type { WatchFinding, WatchSummary } from "./watches.js";
