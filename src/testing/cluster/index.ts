// `trimast/testing`: a cluster for a test file.

export type { ClientsView, ClientView, Misconduct } from "../../faults/conduct/index.js";
export { FaultRefused } from "../../faults/injector/index.js";
export type { FaultKind } from "../../faults/table/index.js";
export { RESOURCES } from "../../kube/api/index.js";
export * from "../../kube/client/public/index.js";
export { parseStages, type Stage } from "../../node/kubelet/index.js";
export type { FaultHandle, FaultOptions } from "./faults.js";
export type { Credentials } from "./ports.js";
export { type Recordings, startCluster, withCluster } from "./start.js";
export type { ClusterOptions, FailoverCluster, FailoverOptions, TestCluster } from "./types.js";
export type { VirtualCluster, VirtualOptions } from "./virtual.js";
export type { Duration } from "./world.js";
