export type { ActiveFault } from "./active-fault.ts";
export type { FaultCounters, SharedCountersLocation } from "./counters.ts";
export type { EventBatch, WatchControls, WatchGate } from "./gate.ts";
export { FaultRefused, Injector } from "./injector.ts";
export { AGENT_CHARS_MAX, OBJECTS_PER_EVENT_MAX } from "./limits.ts";
export { type ClientNote, digestValue, isNote, type NoteDetails } from "./notes.ts";
export { createSetRequest, handleInjectorRequest, type InjectorRequest, type InjectorResponse } from "./requests.ts";
