export { KernelDetails } from "./details.ts";
export { cadvisorFamilies, resourceFamilies, scrapeErrorFamily } from "./families.ts";
export { readProcessesMax } from "./machine.ts";
export { type MeasuredPod, UsageMeter } from "./meter.ts";
export { diskBytesOf, loadOf, summaryOf } from "./summary.ts";
export type * from "./types.ts";
