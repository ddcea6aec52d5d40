export {
  type BootContinuity,
  compareWithRecordedBoot,
  decideAfterRejection,
  directoryTag,
  type HandshakeRejection,
  nextNonce,
  type RecordedBoot,
} from "./boots.ts";
export { type DisconnectedVotersInput, decideOnDisconnectedVoters, isRemovalProven } from "./disconnected-voters.ts";
export type * from "./evidence.ts";
export { adviseOnRetiredVoter, IDENTITY_FILE, REMOVED_FILE, WAL_DIRECTORY } from "./files.ts";
export type { Decision, Effect, EvidenceRequest, StartDecision, StartRejection } from "./outcome.ts";
export { isEvidenceRequest } from "./outcome.ts";
export {
  classifyLoss,
  decodePeerStatus,
  encodeNextVoters,
  encodePeerStatus,
  isFromOwnCluster,
  PEER_STATUS_BYTES_MAX,
  type PeerStatus,
} from "./peer-status.ts";
export {
  collectMemberLists,
  collectPeerUrls,
  formatPeerNames,
  hasStarted,
  includesMember,
  NO_REPLIES,
  type PeerMemberList,
  queriesForUrls,
} from "./peers.ts";
export { START_RULES, type StartRule } from "./rules.ts";
export { decideStart } from "./start.ts";
export { type StartRefusal, StartRefused } from "./start-refused.ts";
export { isSuccessorOf, provesOldClusterAlive } from "./succession.ts";
