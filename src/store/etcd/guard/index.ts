export { listMembers, StartGuard } from "./guard.js";
export { readIdentityFile, writeIdentity } from "./identity-file.js";
export { MEMBER_LIST_PATH, PEER_STATUS_PATH } from "./peer-client.js";
export type { GuardDeps, HostRecords, MessageContext, PeerRequestSender } from "./ports.js";
export type { CompetingCluster } from "./succession.js";
