export { webhookConverters } from "./conversion/converter.ts";
export { definitionRow } from "./definition-row.ts";
export { CRD_RESOURCE, CrdTracker } from "./follower.ts";
export { customRules } from "./rules.ts";
export { createTerminatingCrdPlugin } from "./terminating.ts";
