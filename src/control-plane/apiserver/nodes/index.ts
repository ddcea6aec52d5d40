export { nodeAuthorizer } from "./authorizer.js";
export { boundPods } from "./bound-pods.js";
export { withoutRemovedNodes } from "./removed.js";
export { nodeRestriction } from "./restriction.js";
