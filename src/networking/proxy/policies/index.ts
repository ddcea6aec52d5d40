export { policyRules } from "./policy-rules.ts";
export type { AddressBlock, Gate, Guard, NamedPlace, Peers, PolicyRules, Ports, Way } from "./types.ts";
