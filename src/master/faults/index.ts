export { countMatchingEvents, readChangedKeys, readStoreState } from "./changes.ts";
export type { ApiInjector } from "./clients.ts";
export { offsetClock } from "./clock.ts";
export { MasterFaults } from "./faults.ts";
export { openSharedCounters } from "./shared-counters.ts";
