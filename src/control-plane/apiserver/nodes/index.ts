export { nodeAuthorizer } from "./authorizer.js";
export { boundPods } from "./bound-pods.js";
export { nodeRestriction } from "./restriction.js";
