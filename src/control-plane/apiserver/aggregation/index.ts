export { Aggregator } from "./aggregator.ts";
export { type Place, reachService, type ServiceAt } from "./availability.ts";
export type { LocalGroup } from "./local-group.ts";
export type { FrontProxyTls } from "./outgoing.ts";
export { aggregatorParts } from "./parts.ts";
export { Registrar } from "./registrar.ts";
export { type TrustData, trustData } from "./trust.ts";
export { TrustKeeper } from "./trust-keeper.ts";
