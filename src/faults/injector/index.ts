export type { ActiveFault } from "./active-fault.js";
export type { FaultCounters, SharedCountersLocation } from "./counters.js";
export type { EventBatch, WatchControls, WatchGate } from "./gate.js";
export { FaultRefused, Injector } from "./injector.js";
export { AGENT_CHARS_MAX, OBJECTS_PER_EVENT_MAX } from "./limits.js";
export { type ClientNote, digestValue, isNote, type NoteDetails } from "./notes.js";
export { createSetRequest, handleInjectorRequest, type InjectorRequest, type InjectorResponse } from "./requests.js";
