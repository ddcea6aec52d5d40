export { type ChaosReport, runChaos } from "./chaos.js";
export { commandKubeconfig, lengthMsOf } from "./client.js";
export type { WatchFinding, WatchSummary } from "./watches.js";
