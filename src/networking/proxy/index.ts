export { ConnectionTable } from "./connection-table.ts";
export { NetworkPolicies } from "./network-policies.ts";
export { EXIT_MARK, MASQUERADE } from "./nftables/index.ts";
export { hasNftables, NftablesPlane } from "./nftables-plane.ts";
export type { DataPlane, DesiredTraffic } from "./plane.ts";
export type { Backend, OwnServices, ServiceRule } from "./rules/index.ts";
export { nodesOfMachine, ServiceProxy, type ServiceProxyOptions } from "./service-proxy.ts";
export { UserspacePlane } from "./userspace-plane.ts";
