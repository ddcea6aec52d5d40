export { createNodeClock } from "./clock.ts";
export { createNodeDisk } from "./disk.ts";
export { isFakeTimer, requireRealTimers } from "./fake-timers.ts";
export { type EtcdCaller, PEER_PROTOCOL_ADVICE } from "./foreign-peer.ts";
export { joinSockets, resetSocket } from "./join-sockets.ts";
export { isDirectoryLocked } from "./lock.ts";
export { createNodeLog, type NodeLogOptions, withSourceStacks } from "./log.ts";
export { openAtEachAddress } from "./name-addresses.ts";
export type { NetLimits, PeerPortCalls } from "./net.ts";
export { grpcNet } from "./net-lazily.ts";
export { testOwnConnection } from "./own-connection.ts";
export { createNodeRandom } from "./random.ts";
export { compareAddresses } from "./same-address.ts";
export { type AdmitSocket, type AllowedUsers, createLocalUserFilter, readAllowedUsers } from "./socket-owner.ts";
export { canAddIpv6, IPV4_WILDCARD } from "./wildcard.ts";
export {
  callPeerPort,
  type PeerQuestion,
  type PeerSecurity,
  probeEtcdVersion,
  type WireNetOptions,
  wireNet,
} from "./wire-net.ts";
