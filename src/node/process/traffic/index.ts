export { removeNodeNetworking } from "./leftovers.js";
export type { NodeNetworkingOptions } from "./options.js";
export { removeTables } from "./table-name.js";
export { carryTraffic, type Traffic } from "./traffic.js";
