export { NO_CONTENT, tableChanges } from "./changes.ts";
export { DIALECTS } from "./dialect.ts";
export { EXIT_MARK, type FrameFacts, tableFrame } from "./frame.ts";
export { policyContent, policyFrame } from "./policy-table.ts";
export { type ClusterRanges, MASQUERADE, type TableContent, tableContent } from "./table.ts";
