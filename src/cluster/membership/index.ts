export { addLearner, hasPeerUrl, type MembersApi, NoRoomForLearner, promote, remove } from "./changes.js";
export { applyChange, decideRemoval, hasHealthyMajority, keepsQuorum, listUnhealthyVoters, type MemberHealth } from "./quorum.js";
export { MEMBERSHIP_CHANGE_MS_MAX, retryStoreRequest } from "./retry.js";
