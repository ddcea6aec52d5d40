export { webhookConverters } from "./conversion/converter.js";
export { definitionRow } from "./definition-row.js";
export { DEFINITIONS, Definitions } from "./follower.js";
export { customRules } from "./rules.js";
export { createTerminatingCrdPlugin } from "./terminating.js";
