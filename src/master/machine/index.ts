export { chooseDefaultAddress, findReplacementAddress, httpsUrl, type LinkAddress, listLocalAddresses } from "./address.ts";
export { addJoiningMember, JoinRejectedError } from "./join/add-member.ts";
export { isNameBound, releaseNodeName } from "./join/node-names.ts";
export { type JoinRequest, type MasterJoinResponse, validateMachineName, type WorkerJoinResponse } from "./join/protocol.ts";
export { handleJoin, type JoinDependencies } from "./join/route.ts";
export {
  computeMasterProof,
  type JoinToken,
  parseJoinToken,
  TOKEN_KEYS,
  TOKEN_SECRETS,
  type TokenSecret,
  tokenField,
} from "./join/token.ts";
export * as MACHINE_LIMITS from "./limits.ts";
export { FREE_SPACE_POLL_MS, NODE_RESTART_MS_MAX, NODE_RESTART_MS_MIN, SERVICE_STOP_MS_MAX, START_FREE_BYTES_MIN } from "./limits.ts";
export { MembershipReconciler } from "./membership-reconciler.ts";
export { checkRecoveryIsSafe, fetchMemberStatuses } from "./recovery.ts";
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
} from "./recovery-record.ts";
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
} from "./settings.ts";
export { isPromotionOrDemotionPossible } from "./votes.ts";
