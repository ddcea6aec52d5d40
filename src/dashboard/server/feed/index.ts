export type { About, CertificateFrame, Setting } from "./about.js";
export { CLIENT_FAULTS_PATH, type ClientsFrame, type FaultCommand, toFaultCliArguments } from "./clients.js";
export { packed, unpacked } from "./framing.js";
export type { KeyEntry, KeyHistory, KeyLevel, KeyState, LeaseFrame } from "./keys.js";
export * as FEED_LIMITS from "./limits.js";
export { FEED_PROTOCOL, type States, type ToMaster, type ToPage, type Topic, type Topics } from "./messages.js";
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
} from "./quorum.js";
export type { RequestRow, RequestsFrame, SeenRequest } from "./requests.js";
export type { StoreFrame } from "./store.js";
