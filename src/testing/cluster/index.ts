// `trimast/testing`: a cluster for a test file.

export type { NodeGroupSettings } from "../../cluster/settings/index.ts";
export type { ClientsView, ClientView, Misconduct } from "../../faults/conduct/index.ts";
export { FaultRefused } from "../../faults/injector/index.ts";
export type { FaultKind } from "../../faults/table/index.ts";
export { RESOURCES } from "../../kube/api/index.ts";
export * from "../../kube/client/public/index.ts";
export { parseStages, type Stage } from "../../node/kubelet/index.ts";
export type { QuorumEvent, RaftReport } from "../../store/raft/story/index.ts";
export type { FaultHandle, FaultOptions } from "./faults.ts";
export type { Credentials } from "./ports.ts";
export { type Recordings, startCluster, withCluster } from "./start.ts";
export type { ClusterOptions, FailoverCluster, FailoverOptions, TestCluster } from "./types.ts";
export type { VirtualCluster, VirtualOptions } from "./virtual.ts";
export type { Duration } from "./world.ts";
