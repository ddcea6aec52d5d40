export { readReportedExposure } from "./exposure.js";
export { placeGateways } from "./places.js";
export { type GatewayObjects, type GatewayPlan, type PlannedGateway, type PlannedRoute, planGateways } from "./plan.js";
export { GATEWAY_GROUP } from "./references.js";
export { CONTROLLER, classStatus, type GatewayPlace, gatewayStatus, routeStatus } from "./status.js";
export type { Gateway, GatewayClass, HttpRoute, ReferenceGrant } from "./types.js";
