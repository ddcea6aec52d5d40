export { clientTrustOptions, machineTrust } from "./machine-trust.js";
