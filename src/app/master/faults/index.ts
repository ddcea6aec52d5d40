export type { ApiInjector } from "./clients.js";
export { offsetClock } from "./clock.js";
export { MasterFaults } from "./faults.js";
