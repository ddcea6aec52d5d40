export { ClaimDisks, type MountedClaim } from "./claim-disks.ts";
export { measuredCri } from "./measured-cri.ts";
export { certificateFamily, NodeMetrics, type PodWork, type VolumeCounts, volumeFamily } from "./node-metrics.ts";
export { ProbeMetrics } from "./probe-metrics.ts";
