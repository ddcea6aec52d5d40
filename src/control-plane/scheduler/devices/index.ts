export { hasBindingConditions, isOverdue, readinessOf } from "./binding.ts";
export type { DeviceObjects } from "./claim-store.ts";
export { EXTENDED_CLAIM } from "./extended.ts";
export { DeviceFinder, isReserve } from "./finder.ts";
export { applyTaintRules } from "./taint-rules.ts";
