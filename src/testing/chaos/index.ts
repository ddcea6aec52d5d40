export { type ChaosReport, runChaos } from "./chaos.js";
export { gapDurationMs } from "./client.js";
export { journalsPath, prepareJournals, writeCommandKubeconfig } from "./files.js";
export type { WatchFinding, WatchSummary } from "./watches.js";
