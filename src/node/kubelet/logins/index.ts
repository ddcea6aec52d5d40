export { DockerLogins } from "./docker-file.js";
export { NodeLogins, type NodeLoginsOptions } from "./node-logins.js";
export type { ProviderPlaces } from "./provider-config.js";
