export { type Advertised, ApiAddresses } from "./api-addresses.ts";
export { type BootstrapFacts, bootstrap, builtInApiServices, roleOfNodes, SERVICE_RANGES } from "./bootstrap.ts";
export { ObjectKeeper } from "./keeper.ts";
export { type ReleaseChoice, ServedRelease } from "./served-release.ts";
