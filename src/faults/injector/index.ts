export type { Armed } from "./armed.js";
export type { Delivery, WatchControls, WatchGate } from "./gate.js";
export { FaultRefused, Injector } from "./injector.js";
export { OBJECTS_PER_EVENT_MAX } from "./limits.js";
export { handleInjectorRequest, type InjectorAnswer, type InjectorRequest } from "./requests.js";
export type { Tally, TallyLocation } from "./tally.js";
