export { type ChaosReport, runChaos } from "./chaos.js";
export { lengthMsOf } from "./client.js";
export { journalsIn, prepareJournals, writeCommandKubeconfig } from "./files.js";
export type { WatchFinding, WatchSummary } from "./watches.js";
