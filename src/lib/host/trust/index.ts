export { clientTrustOptions, machineTrust } from "./machine-trust.ts";
