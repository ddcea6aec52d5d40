export { getOwnArchive } from "./archive.js";
export { handlePendingSignals } from "./init-signals.js";
export { applySourceMaps } from "./source-maps.js";
