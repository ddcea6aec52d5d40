export { type LinkAddress, movedAddress, ownAddresses, urlAt, usualAddress } from "./address.js";
export { AdmissionRefused, admitMember, untilAccepted } from "./changes.js";
export { isDiskFull, waitForRoom } from "./disk-room.js";
export { isAt } from "./join/admission.js";
export { freeName, isNameBound } from "./join/node-names.js";
export { type JoinRequest, type MasterAnswer, refuseName, type WorkerAnswer } from "./join/protocol.js";
export { answerJoin, type JoinParts } from "./join/route.js";
export { type JoinToken, masterProof, parseJoinToken, TOKEN_KEYS, TOKEN_SECRETS, type TokenSecret, tokenField } from "./join/token.js";
export { MembershipKeeper } from "./keeper.js";
export * as MACHINE_LIMITS from "./limits.js";
export { joinKubeconfigPath, keepNode, nodeArguments, nodeRoot } from "./node-child.js";
export { recordProcess, serviceProcesses, stopService } from "./processes.js";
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
  resolveMachine,
  settingsOf,
  settingsPath,
  specOf,
  withSettingsFile,
} from "./settings.js";
export { hasSystemd, installUnit, removeUnit, UNIT, UNIT_PATH, unitOf } from "./systemd.js";
export { unitWarnings } from "./unit-warnings.js";
export { mayChange } from "./votes.js";
