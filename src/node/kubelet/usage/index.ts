export { KernelDetails } from "./details.js";
export { cadvisorFamilies, resourceFamilies, scrapeErrorFamily } from "./families.js";
export { readProcessesMax } from "./machine.js";
export { type MeasuredPod, UsageMeter } from "./meter.js";
export { diskBytesOf, loadOf, summaryOf } from "./summary.js";
export type * from "./types.js";
