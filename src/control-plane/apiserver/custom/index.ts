export { webhookConverters } from "./conversion/converter.js";
export { definitionRow } from "./definition-row.js";
export { CRD_RESOURCE, CrdTracker } from "./follower.js";
export { customRules } from "./rules.js";
export { createTerminatingCrdPlugin } from "./terminating.js";
