export type { MastersReady, UpEvent } from "./options.ts";
export type { UpPlan, UpSettings } from "./plan.ts";
export { upCluster } from "./up.ts";
