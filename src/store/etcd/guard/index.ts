export type { GuardDeps, HostRecords, MessageContext, PeerRequestSender } from "./dependencies.ts";
export { listMembers, StartGuard } from "./guard.ts";
export { readIdentityFile, writeIdentity } from "./identity-file.ts";
export { MEMBER_LIST_PATH, PEER_STATUS_PATH } from "./peer-client.ts";
export type { RivalCluster } from "./rival-clusters.ts";
