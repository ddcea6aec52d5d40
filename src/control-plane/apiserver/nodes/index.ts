export { nodeAuthorizer } from "./authorizer.ts";
export { createBoundPodsLookup } from "./bound-pods.ts";
export type { NodePermission } from "./node-permission.ts";
export { rejectRemovedNodes } from "./removed.ts";
export { nodeRestriction } from "./restriction.ts";
