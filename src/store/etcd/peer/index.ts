export { batchFrame } from "./batch.ts";
export { fieldsOf, fromWire, kindNumber } from "./codec.ts";
export { type BootRecords, type IncarnationChecker, PEER_PROTOCOL, type RejectionReport } from "./hello.ts";
export {
  FRAME_BYTES_MAX,
  LINK_QUEUE_BYTES_MAX,
  SNAPSHOT_CHUNK_BYTES,
  SNAPSHOT_WINDOW_CHUNKS,
} from "./limits.ts";
export type { CallOutcome, PeerAddress, PeerFault, PeerHandlers, PeersOptions, PeerView } from "./peers.ts";
export { Peers } from "./peers.ts";
