export { type ChaosReport, runChaos } from "./chaos.js";
export { commandKubeconfig } from "./client.js";
