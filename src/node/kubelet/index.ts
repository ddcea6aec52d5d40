export { ApiReviewAuthorizer } from "./access/reviews.ts";
export type { Access } from "./access/types.ts";
export { machineAddress, secondMachineAddress } from "./agent/index.ts";
export {
  hollowVolumeBackend,
  isHollowClass,
  nodeDiskBackend,
  type Provisioner,
  remoteVolumeFolder,
  startProvisioner,
  type VolumeBackend,
  type VolumeFolder,
  volumeFolder,
} from "./claims/index.ts";
export { NodeFaultRefused } from "./hollow/faults.ts";
export { NODES_MAX } from "./hollow/limits.ts";
export { type HollowNodeSpec, hollowNode } from "./hollow/node.ts";
export { HollowNodes, type HollowOptions } from "./hollow/nodes.ts";
export { hollowRuntime } from "./hollow/runtime.ts";
export { DEFAULT_STAGES, type Stage } from "./hollow/stages.ts";
export { parseStages, StageError } from "./hollow/stages-file.ts";
export { parseStoredStages, type StoredStages } from "./hollow/stored-stages.ts";
export { METRICS_API } from "./metrics/documents.ts";
export { createMetricsHandler } from "./metrics/in-master.ts";
export { METRICS_SERVER_NAME } from "./metrics/registration.ts";
export { type MetricsServer, serveMetrics } from "./metrics/server.ts";
export { type Kubelet, type KubeletOptions, removeMachineLeftovers, startKubelet, USUAL_ROOT } from "./node.ts";
export type { CommandEnd, ContainerRef, LogOptions, NodeRuntime, Refused } from "./server/runtime.ts";
export { type NodeServer, type NodeServerOptions, serveNode } from "./server/server.ts";
export { unmountBelow } from "./volumes/index.ts";
