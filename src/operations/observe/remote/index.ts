export { askMemberOf } from "./ask-member.js";
export { isQuorumLost } from "./quorum-lost.js";
