export type { Armed } from "./armed.js";
export type { Delivery, WatchControls, WatchGate } from "./gate.js";
export { FaultRefused, Injector } from "./injector.js";
export { SHOWN_MAX } from "./limits.js";
export { answerRequest, type InjectorAnswer, type InjectorRequest } from "./requests.js";
export type { Tally, TallyPlace } from "./tally.js";
