export { findApiProblems, servesApi } from "./api-problems.ts";
export { findRetiredTooEarly, findRetiredVoterProblems } from "./change-problems.ts";
export {
  ClientFaultError,
  describeClientFault,
  endClientFault,
  listClientFaults,
  listMastersWithout,
  observeClients,
  setClientFault,
} from "./client-faults.ts";
export { createDeadlockCheck } from "./deadlock.ts";
export {
  actOnHollowNodes,
  findHollowNodes,
  type HollowNode,
  listHollowNodes,
  observeFailedNodes,
  repairHollowNodes,
} from "./hollow-nodes.ts";
export {
  ElectionDeadlocked,
  MasterEnded,
  MasterLacksRoom,
  MasterStuck,
  restartMasters,
  restoreSupervisor,
  startMasters,
  stopMasterProcesses,
  stopMasters,
} from "./life.ts";
export { EXIT_TIMEOUT_MS, START_TIMEOUT_MS, STATUS_TIMEOUT_MS } from "./limits.ts";
export { findLinkProblems } from "./link-problems.ts";
export {
  checkFault,
  checkPauseOrResume,
  FaultRefused,
  healMasters,
  type InjectedFault,
  injectFault,
  type MasterFault,
  stopsWrites,
} from "./master-faults.ts";
export { brokenNow, type Fault, faultsIn, findComponentProblems, observeMembers, statusOf } from "./observe.ts";
export { pause, pollUntil } from "./poll.ts";
export {
  checkSafeToStop,
  clusterMembers,
  computeQuorum,
  hasQuorum,
  isAnyMasterUp,
  isHealthy,
  isSameMember,
  isUnreachableRemote,
  listAlarms,
  listMemberHealth,
  verdictOf,
} from "./quorum.ts";
export { RaftObserver } from "./raft.ts";
export { addRemoteStatuses, type FetchMemberStatus } from "./remote-statuses.ts";
export { replicationLag } from "./store-problems.ts";
export { SupervisorSilent } from "./supervision.ts";
export type { ApiState, ApiView, ClusterView, MemberState, MemberView, Quorum } from "./view.ts";
