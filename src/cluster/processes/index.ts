export { isBackgroundJob } from "../../lib/host/process/index.ts";
export { hasLiveMasters } from "./addresses.ts";
export { closeStrayDescriptors, exitUnlessRecorded, untilMastersReady } from "./child-start.ts";
export { clientEnvironment } from "./client-environment.ts";
export type { ContainerNode, NodeView } from "./container-nodes.ts";
export { containerNodeNames, containerNodes, getNodeView, NODES_FOLDER } from "./container-nodes.ts";
export { configuredDashboardUrl, DASHBOARD_URL, dashboardLink } from "./dashboard.ts";
export { killDetachedSupervisor, startDetachedSupervisor, supervisorProgram } from "./detached-supervisor.ts";
export { ENGINE_FLAGS, MASTER_ENVIRONMENT, restartWithEngineSettings, selectEngineFlags } from "./engine-settings.ts";
export { connectedMajority, type Links, mastersDown } from "./links.ts";
export { NODE_ANNOTATIONS, WORKER_VARIABLE } from "./node-annotations.ts";
export {
  addNodeGroup,
  findRegroupedNode,
  forgetNodeGroups,
  listNodeNumbers,
  type NodesArguments,
  nodeGroupsOf,
  nodesPlan,
  recordRemovedNode,
} from "./nodes.ts";
export { keepOwnLogShort } from "./own-log.ts";
export {
  endProcesses,
  killNodesKeepingPods,
  ProcessStartTimeoutError,
  processPlans,
  removeLeftoverPods,
  type StartedProcess,
  startProcess,
} from "./own-processes.ts";
export { describePortOwner, findAcceptor, isPortOfOthers, ownerOfPort } from "./port-owner.ts";
export {
  acceptsConnections,
  findExposedUrls,
  findLoadBalancerPortInUse,
  findPortsInUse,
  freePorts,
  isOwnAddress,
  type PortTaken,
  portsOfCluster,
  replaceTakenPorts,
  waitForEphemeralPorts,
  withFreeApiPorts,
  withFreePorts,
  withoutApi,
} from "./ports.ts";
export type { ProcessArguments, ProcessMessage, ProcessPlan } from "./process-plan.ts";
export { isRunningProgram, programPath, readBundledFolder, startThread, whyNotInstalled } from "./release.ts";
export { borrowSocket, receiveSockets } from "./shared-sockets.ts";
export { ownProgram, type SpawnArguments } from "./spawn.ts";
export { type StartComponentResponse, startComponent } from "./start-component.ts";
export { Supervisor, type SupervisorEvent } from "./supervisor.ts";
