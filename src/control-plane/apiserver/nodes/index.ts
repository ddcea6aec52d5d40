export { nodeAuthorizer } from "./authorizer.js";
export { createBoundPodsLookup } from "./bound-pods.js";
export { rejectRemovedNodes } from "./removed.js";
export { nodeRestriction } from "./restriction.js";
