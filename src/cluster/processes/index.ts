export { isBackgroundJob } from "../../lib/host/process/index.js";
export { hasLiveMasters } from "./addresses.js";
export { closeStrayDescriptors, exitUnlessRecorded } from "./child-start.js";
export { clientEnvironment } from "./client-environment.js";
export type { ContainerNode, NodeView } from "./container-nodes.js";
export { containerNodeNames, containerNodes, getNodeView, NODES_FOLDER } from "./container-nodes.js";
export { configuredDashboardUrl, DASHBOARD_URL, dashboardLink } from "./dashboard.js";
export { killDetachedSupervisor, startDetachedSupervisor, supervisorProgram } from "./detached-supervisor.js";
export { ENGINE_FLAGS, MASTER_ENVIRONMENT, restartWithEngineSettings, selectEngineFlags } from "./engine-settings.js";
export { connectedMajority, type Links, mastersDown } from "./links.js";
export { NODE_ANNOTATIONS, WORKER_VARIABLE } from "./node-annotations.js";
export { addNodeGroup, forgetNodeGroups, type NodesArguments, nodeGroupsOf, nodesPlan } from "./nodes.js";
export { keepOwnLogShort } from "./own-log.js";
export {
  endProcesses,
  killNodesKeepingPods,
  ProcessStartTimeoutError,
  processPlans,
  removeLeftoverPods,
  type StartedProcess,
  startProcess,
} from "./own-processes.js";
export { describePortOwner, findAcceptor, isPortOfOthers, ownerOfPort } from "./port-owner.js";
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
} from "./ports.js";
export type { ProcessArguments, ProcessMessage, ProcessPlan } from "./process-plan.js";
export { bundledScriptPath, readBundledFolder, startThread, whyNotInstalled } from "./release.js";
export { borrowSocket, receiveSockets } from "./shared-sockets.js";
export { ownProgram, type SpawnArguments } from "./spawn.js";
export { type StartComponentResponse, startComponent } from "./start-component.js";
export { Supervisor, type SupervisorEvent } from "./supervisor.js";
