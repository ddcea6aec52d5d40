export { ControlRefused, ControlUnreachable, controlGet, controlPost } from "./control-client.ts";
export type { FailedNode, NodesRequest } from "./control-protocol.ts";
export {
  type BackupStatus,
  type ClusterMember,
  type DiskFault,
  type FaultRequest,
  type FaultRequests,
  type FrontStatus,
  type InstallationStatus,
  isHealthy,
  type LinkState,
  type MasterFailure,
  type MasterMessage,
  type MasterProgram,
  type MasterStatus,
  type NamesRequest,
  type OwnFaults,
  type PeerAddressRequest,
  type PeerFaultView,
  type ProbeAnswer,
  type ProbeRequest,
  type RivalStatus,
  STOPPING,
  type StartRefusal,
  type StartRequest,
  type StopRequest,
  type SuccessorResponse,
  type SupervisorStatus,
} from "./control-protocol.ts";
export { type ControlRoutes, type ControlServer, serveControl } from "./control-server.ts";
export { findHealthProblems, HEALTH_VARIABLE, hasHealthSockets, isInImage, serveHealth } from "./health-socket.ts";
export type { BeginRequest, EndRequest, ResolvedVictims, ResolveRequest, RunRefusal } from "./run-protocol.ts";
export { removeControlSocket, toShortSocketName, toTemporarySocketPath } from "./socket-link.ts";
