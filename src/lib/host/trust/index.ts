export { clientTrustOptions, machineTrust } from "./machine-trust.ts";
export { serverNameOptions, toServerName } from "./server-name.ts";
