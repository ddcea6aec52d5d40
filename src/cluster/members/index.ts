export { findApiProblems, servesApi } from "./api-problems.js";
export { findRetiredTooEarly, findRetiredVoterProblems } from "./change-problems.js";
export {
  ClientFaultError,
  describeClientFault,
  endClientFault,
  listClientFaults,
  listMastersWithout,
  observeClients,
  setClientFault,
} from "./client-faults.js";
export { createDeadlockCheck } from "./deadlock.js";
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
} from "./life.js";
export { EXIT_TIMEOUT_MS, START_TIMEOUT_MS, STATUS_TIMEOUT_MS } from "./limits.js";
export { findLinkProblems } from "./link-problems.js";
export {
  checkFault,
  checkPauseOrResume,
  FaultRefused,
  healMasters,
  type InjectedFault,
  injectFault,
  type MasterFault,
  stopsWrites,
} from "./master-faults.js";
export { brokenNow, type Fault, faultsIn, findComponentProblems, observeMembers, statusOf } from "./observe.js";
export { pause, pollUntil } from "./poll.js";
export {
  checkSafeToStop,
  clusterMembers,
  computeQuorum,
  hasQuorum,
  isHealthy,
  isSameMember,
  isUnreachableRemote,
  listAlarms,
  listMemberHealth,
  verdictOf,
} from "./quorum.js";
export { addRemoteStatuses, type FetchMemberStatus } from "./remote-statuses.js";
export { replicationLag } from "./store-problems.js";
export { SupervisorSilent } from "./supervision.js";
export type { ApiState, ApiView, ClusterView, MemberState, MemberView, Quorum } from "./view.js";
