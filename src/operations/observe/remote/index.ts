export { createStatusFetcher } from "./ask-member.js";
export { isQuorumLost } from "./quorum-lost.js";
export { explainStoreError } from "./store-error.js";
