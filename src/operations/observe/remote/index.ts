export { createStatusFetcher, fetchRaftReport } from "./ask-member.ts";
export { isQuorumLost } from "./quorum-lost.ts";
export { toStoreOperationError } from "./store-error.ts";
