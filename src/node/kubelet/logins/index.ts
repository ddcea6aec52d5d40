export { DockerLogins } from "./docker-file.ts";
export { NodeLogins, type NodeLoginsOptions } from "./node-logins.ts";
export type { ProviderPlaces } from "./provider-config.ts";
