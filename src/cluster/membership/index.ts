export { addLearner, hasPeerUrl, type MembersApi, NoRoomForLearner, promote, remove } from "./changes.ts";
export { applyChange, decideRemoval, hasHealthyMajority, keepsQuorum, listUnhealthyVoters, type MemberHealth } from "./quorum.ts";
export { MEMBERSHIP_CHANGE_MS_MAX, retryStoreRequest } from "./retry.ts";
