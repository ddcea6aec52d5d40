export {
  ClientFaultRefused,
  describeClientFault,
  endClientFault,
  listClientFaults,
  observeClients,
  setClientFault,
} from "./client-faults.js";
export { addRemoteStatuses, type FetchMemberStatus } from "./everywhere.js";
export { endMasters, MasterEnded, MasterStuck, restartMasters, startHere, startMasters } from "./life.js";
export { EXIT_TIMEOUT_MS, STATUS_TIMEOUT_MS } from "./limits.js";
export { findLinkProblems } from "./links.js";
export { brokenNow, type Fault, faultsIn, observeMembers, statusOf } from "./observe.js";
export { pause, pollUntil } from "./poll.js";
export { clusterMembers, hasQuorum, isUnknown, judgeStop, majority, quorumOf, verdictOf } from "./quorum.js";
export { replicationLag } from "./store-faults.js";
export type { ClusterView, MemberState, MemberView, Quorum } from "./view.js";
