export {
  type BootContinuity,
  compareWithRecordedBoot,
  decideAfterRejection,
  directoryTag,
  type HandshakeRejection,
  nextNonce,
  type RecordedBoot,
} from "./boots.js";
export { type DisconnectedVotersInput, decideOnDisconnectedVoters, isRemovalProven } from "./disconnected-voters.js";
export type * from "./evidence.js";
export { adviseOnRetiredVoter, IDENTITY_FILE, REMOVED_FILE, WAL_DIRECTORY } from "./files.js";
export type { Decision, Effect, EvidenceRequest, StartDecision, StartRejection } from "./outcome.js";
export { isEvidenceRequest } from "./outcome.js";
export {
  classifyLoss,
  decodePeerStatus,
  encodeNextVoters,
  encodePeerStatus,
  isFromOwnCluster,
  PEER_STATUS_BYTES_MAX,
  type PeerStatus,
} from "./peer-status.js";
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
export { decideStart } from "./start.js";
export { type StartRefusal, StartRefused } from "./start-refused.js";
export { isSuccessorOf, provesOldClusterAlive } from "./succession.js";
