export type { ActiveFault } from "./active-fault.js";
export type { FaultCounters, SharedCountersLocation } from "./counters.js";
export type { EventBatch, WatchControls, WatchGate } from "./gate.js";
export { FaultRefused, Injector } from "./injector.js";
export { OBJECTS_PER_EVENT_MAX } from "./limits.js";
export { createSetRequest, handleInjectorRequest, type InjectorRequest, type InjectorResponse } from "./requests.js";
