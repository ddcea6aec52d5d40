export type { GuardDeps, HostRecords, MessageContext, PeerRequestSender } from "./dependencies.js";
export { listMembers, StartGuard } from "./guard.js";
export { readIdentityFile, writeIdentity } from "./identity-file.js";
export { MEMBER_LIST_PATH, PEER_STATUS_PATH } from "./peer-client.js";
export type { RivalCluster } from "./rival-clusters.js";
