export { MEMBER_LIST_PATH, STANDING_PATH } from "./asker.js";
export { listMembers, StartGuard } from "./guard.js";
export { readIdentityFile, writeIdentity } from "./identity-file.js";
export type { GuardParts, Machine, PeerCalls, Wording } from "./ports.js";
export type { Rival } from "./succession.js";
