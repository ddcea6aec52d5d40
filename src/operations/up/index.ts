export type { MastersReady, UpEvent } from "./options.js";
export type { UpPlan, UpSettings } from "./plan.js";
export { upCluster } from "./up.js";
