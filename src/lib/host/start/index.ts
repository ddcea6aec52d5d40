export { getOwnArchive } from "./archive.js";
export { handlePendingSignals } from "./init-signals.js";
export { dieOfStopSignal, ignoreHangupWithoutTerminal, ignoreSignalsAsGoDoes, ignoresHangup } from "./script-signals.js";
export { applySourceMaps } from "./source-maps.js";
export { keepPipeModes, writeLogLine } from "./standard-streams.js";
