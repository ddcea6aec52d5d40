export { batchFrame } from "./batch.js";
export { fieldsOf, fromWire, kindNumber } from "./codec.js";
export { type BootRecords, type IncarnationChecker, PEER_PROTOCOL, type RejectionReport } from "./hello.js";
export {
  FRAME_BYTES_MAX,
  LINK_QUEUE_BYTES_MAX,
  SNAPSHOT_CHUNK_BYTES,
  SNAPSHOT_WINDOW_CHUNKS,
} from "./limits.js";
export type { CallOutcome, PeerAddress, PeerFault, PeerHandlers, PeersOptions, PeerView } from "./peers.js";
export { Peers } from "./peers.js";
