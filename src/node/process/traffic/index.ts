export { removeNodeNetworking } from "./leftovers.ts";
export type { NodeNetworkingOptions } from "./options.ts";
export { removeTables } from "./table-name.ts";
export { carryTraffic, type Traffic } from "./traffic.ts";
