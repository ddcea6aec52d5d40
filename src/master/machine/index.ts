export { type LinkAddress, movedAddress, ownAddresses, urlAt, usualAddress } from "./address.js";
export { AdmissionRefused, admitMember, untilAccepted } from "./changes.js";
export { isAt } from "./join/admission.js";
export { freeName, isNameBound } from "./join/node-names.js";
export { type JoinRequest, type MasterAnswer, refuseName, type WorkerAnswer } from "./join/protocol.js";
export { handleJoin, type JoinParts } from "./join/route.js";
export { type JoinToken, masterProof, parseJoinToken, TOKEN_KEYS, TOKEN_SECRETS, type TokenSecret, tokenField } from "./join/token.js";
export { MembershipKeeper } from "./keeper.js";
export * as MACHINE_LIMITS from "./limits.js";
export { NODE_RESTART_MS_MAX, NODE_RESTART_MS_MIN, ROOM_LOOK_MS, SERVICE_STOP_MS_MAX, START_ROOM_BYTES_MIN } from "./limits.js";
export { askForMembers, refuseRecovery } from "./recovery.js";
export {
  asOldMasters,
  changeRecovery,
  forgetOldMaster,
  inheritRecoveries,
  parseRecovery,
  RECOVERY_KEY,
  type RecoveryRecord,
  readRecovery,
  withoutMembers,
} from "./recovery-record.js";
export {
  hostOf,
  type ListedMaster,
  listedIn,
  masterAt,
  readUnset,
  resolveMachine,
  settingsOf,
  settingsPath,
  specOf,
  withSettingsFile,
} from "./settings.js";
export { mayChange } from "./votes.js";
