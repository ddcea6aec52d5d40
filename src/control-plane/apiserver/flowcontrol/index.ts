export { danglingOf } from "./dangling.ts";
export { Fairness } from "./fairness.ts";
export type { SchemaFlows } from "./flow.ts";
export { FlowSchemaStatuses } from "./follower.ts";
export { fairnessPages } from "./pages.ts";
