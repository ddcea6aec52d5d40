export { removeNodeNetworking } from "./leftovers.js";
export type { TrafficOptions } from "./options.js";
export { removeTables } from "./table-name.js";
export { carryTraffic, type Traffic } from "./traffic.js";
