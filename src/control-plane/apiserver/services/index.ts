export { AddressKeeper } from "./address-keeper.ts";
export { Claims } from "./claims.ts";
export { serviceHooks } from "./hooks.ts";
export { apiAddressIn, clusterRanges, type PortRange } from "./ranges.ts";
