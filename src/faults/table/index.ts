export * from "./events.js";
export * from "./fault.js";
export * from "./instances.js";
export * from "./kinds.js";
export type { Released } from "./released.js";
