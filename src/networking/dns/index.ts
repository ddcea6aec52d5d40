export { clusterNames, otherServers } from "./cluster-names.ts";
export { type DnsPlaces, DnsServer, type DnsServerOptions } from "./dns-server.ts";
export type { ServerAddress } from "./forwarder.ts";
export type { OtherServers } from "./resolver.ts";
export type { ZoneData } from "./zone/index.ts";
