export { listMembers, StartGuard } from "./guard.js";
export { readIdentityFile, writeIdentity } from "./identity-file.js";
export { MEMBER_LIST_PATH, STANDING_PATH } from "./peer-client.js";
export type { GuardParts, Machine, MessageContext, PeerCalls } from "./ports.js";
export type { CompetingCluster } from "./succession.js";
