export { clientTrustOptions, machineTrust } from "./machine-trust.ts";
export { serverNameOptions } from "./server-name.ts";
