export { chooseDefaultAddress, findReplacementAddress, httpsUrl, type LinkAddress, listLocalAddresses } from "./address.js";
export { addJoiningMember, JoinRejectedError } from "./join/add-member.js";
export { isNameBound, releaseNodeName } from "./join/node-names.js";
export { type JoinRequest, type MasterJoinResponse, validateMachineName, type WorkerJoinResponse } from "./join/protocol.js";
export { handleJoin, type JoinDependencies } from "./join/route.js";
export {
  computeMasterProof,
  type JoinToken,
  parseJoinToken,
  TOKEN_KEYS,
  TOKEN_SECRETS,
  type TokenSecret,
  tokenField,
} from "./join/token.js";
export * as MACHINE_LIMITS from "./limits.js";
export { FREE_SPACE_POLL_MS, NODE_RESTART_MS_MAX, NODE_RESTART_MS_MIN, SERVICE_STOP_MS_MAX, START_FREE_BYTES_MIN } from "./limits.js";
export { MembershipReconciler } from "./membership-reconciler.js";
export { checkRecoveryIsSafe, fetchMemberStatuses } from "./recovery.js";
export {
  excludeCurrentMembers,
  forgetOldMaster,
  inheritRecoveries,
  parseRecovery,
  RECOVERY_KEY,
  type RecoveryRecord,
  readRecovery,
  toOldMasters,
  updateRecoveryRecord,
} from "./recovery-record.js";
export {
  buildClusterSpec,
  buildMasterSpec,
  deriveMasterSettings,
  hostOf,
  type ListedMaster,
  readIntendedRemovals,
  resolveMachineSpec,
  settingsPath,
  toListedMasters,
  withSettingsFile,
} from "./settings.js";
export { isPromotionOrDemotionPossible } from "./votes.js";
