export {
  compareWithRecordedStart,
  type Denial,
  decideAfterDenial,
  directoryTag,
  nextNonce,
  type RecordedStart,
  type StartContinuity,
} from "./denial.js";
export type * from "./evidence.js";
export { IDENTITY_FILE, REMOVED_FILE, WAL_DIRECTORY } from "./files.js";
export { type DisconnectedVotersInput, decideOnDisconnectedVoters, isRemovalProven } from "./neighbours.js";
export type { Decision, Effect, EvidenceRequest, Refusal, StartDecision } from "./outcome.js";
export {
  collectMemberLists,
  collectPeerUrls,
  formatPeerNames,
  hasStarted,
  includesMember,
  NO_REPLIES,
  type PeerMemberList,
  queriesForUrls,
} from "./peers.js";
export { START_RULES, type StartRule } from "./rules.js";
export {
  classifyLoss,
  decodeStanding,
  encodeNextVoters,
  encodeStanding,
  isFromOwnCluster,
  STANDING_BYTES_MAX,
  type Standing,
} from "./standing.js";
export { decideStart } from "./start.js";
export { type StartRefusal, StartRefused } from "./start-refused.js";
export { isSuccessorOf, provesOldClusterAlive } from "./succession.js";
