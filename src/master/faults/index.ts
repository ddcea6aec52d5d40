export { countMatchingEvents, readChangedKeys, readStoreState } from "./changes.js";
export type { ApiInjector } from "./clients.js";
export { offsetClock } from "./clock.js";
export { MasterFaults } from "./faults.js";
export { openSharedCounters } from "./shared-counters.js";
