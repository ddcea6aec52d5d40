export { readReportedExposure } from "./exposure.ts";
export { placeGateways } from "./places.ts";
export { type GatewayObjects, type GatewayPlan, type PlannedGateway, type PlannedRoute, planGateways } from "./plan.ts";
export { GATEWAY_GROUP } from "./references.ts";
export { CONTROLLER, classStatus, type GatewayPlace, gatewayStatus, routeStatus } from "./status.ts";
export type { Gateway, GatewayClass, HttpRoute, ReferenceGrant } from "./types.ts";
