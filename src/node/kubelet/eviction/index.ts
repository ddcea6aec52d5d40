export { type GuardOptions, NodeGuard } from "./guard.ts";
export { ImageCollector } from "./images.ts";
export { type PressureType, refuseUnder } from "./pressure.ts";
