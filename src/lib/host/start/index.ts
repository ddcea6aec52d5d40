export { getOwnArchive } from "./archive.ts";
export { handlePendingSignals } from "./init-signals.ts";
export { dieOfStopSignal, ignoreHangupWithoutTerminal, ignoreSignalsAsGoDoes, ignoresHangup } from "./script-signals.ts";
export { applySourceMaps } from "./source-maps.ts";
export { keepPipeModes, writeLogLine } from "./standard-streams.ts";
