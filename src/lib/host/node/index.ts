export { createNodeClock } from "./clock.js";
export { createNodeDisk } from "./disk.js";
export { isFakeTimer, requireRealTimers } from "./fake-timers.js";
export { type EtcdCaller, PEER_PROTOCOL_ADVICE } from "./foreign-peer.js";
export { joinSockets, resetSocket } from "./join-sockets.js";
export { isDirectoryLocked } from "./lock.js";
export { createNodeLog, type NodeLogOptions, withSourceStacks } from "./log.js";
export { openAtEachAddress } from "./name-addresses.js";
export type { NetLimits, PeerPortCalls } from "./net.js";
export { grpcNet } from "./net-lazily.js";
export { testOwnConnection } from "./own-connection.js";
export { createNodeRandom } from "./random.js";
export { compareAddresses } from "./same-address.js";
export { type AdmitSocket, type AllowedUsers, createLocalUserFilter, readAllowedUsers } from "./socket-owner.js";
export { canAddIpv6, IPV4_WILDCARD } from "./wildcard.js";
export {
  callPeerPort,
  type PeerQuestion,
  type PeerSecurity,
  probeEtcdVersion,
  type WireNetOptions,
  wireNet,
} from "./wire-net.js";
