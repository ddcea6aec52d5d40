export { handlePendingSignals } from "./init-signals.js";
export { applySourceMaps } from "./source-maps.js";
