export { createStatusFetcher } from "./ask-member.js";
export { isQuorumLost } from "./quorum-lost.js";
export { toStoreOperationError } from "./store-error.js";
