export type { About, CertificateFrame, Setting } from "./about.ts";
export { CLIENT_FAULTS_PATH, type ClientsFrame, type FaultCommand, toFaultCliArguments } from "./clients.ts";
export { packed, unpacked } from "./framing.ts";
export { isReadableText, type KeyEntry, type KeyHistory, type KeyLevel, type KeyState, type LeaseFrame } from "./keys.ts";
export * as FEED_LIMITS from "./limits.ts";
export { FEED_PROTOCOL, type States, type ToMaster, type ToPage, type Topic, type Topics } from "./messages.ts";
export type { HollowNodeFrame, RaftStoryFrame } from "./quorum.ts";
export {
  ACTS,
  isAct,
  type LinkFrame,
  type MasterActionName,
  type MemberFrame,
  type MemberNow,
  NEEDS_CONFIRMATION,
  NO_WRITE,
  type NodeAct,
  type NodeFrame,
  type QuorumFrame,
  type Remedy,
  SLOW_WRITE,
} from "./quorum.ts";
export type { RequestRow, RequestsFrame, SeenRequest } from "./requests.ts";
export type { StoreFrame } from "./store.ts";
