export { ApiReviewAuthorizer } from "./access/reviews.js";
export type { Access } from "./access/types.js";
export { machineAddress, secondMachineAddress } from "./agent/index.js";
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
} from "./claims/index.js";
export { NODES_MAX } from "./hollow/limits.js";
export { type HollowNodeSpec, hollowNode } from "./hollow/node.js";
export { HollowNodes, type HollowOptions } from "./hollow/nodes.js";
export { hollowRuntime } from "./hollow/runtime.js";
export { DEFAULT_STAGES, type Stage } from "./hollow/stages.js";
export { parseStages, StageError } from "./hollow/stages-file.js";
export { parseStoredStages, type StoredStages } from "./hollow/stored-stages.js";
export { METRICS_API } from "./metrics/documents.js";
export { createMetricsHandler } from "./metrics/in-master.js";
export { METRICS_SERVER_NAME } from "./metrics/registration.js";
export { type MetricsServer, serveMetrics } from "./metrics/server.js";
export { type Kubelet, type KubeletOptions, removeMachineLeftovers, startKubelet, USUAL_ROOT } from "./node.js";
export type { CommandEnd, ContainerRef, LogOptions, NodeRuntime, Refused } from "./server/runtime.js";
export { type NodeServer, type NodeServerOptions, serveNode } from "./server/server.js";
export { unmountBelow } from "./volumes/index.js";
