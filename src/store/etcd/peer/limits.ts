import { check } from "../../../lib/base/index.ts";

/** Entries' bytes that wait on one link before frames are dropped and raft is told "unreachable". */
export const LINK_QUEUE_BYTES_MAX = 32 * 1024 * 1024;
/** The largest accepted frame: the highest configurable request size (64 MiB), plus a batch of other requests. */
export const FRAME_BYTES_MAX = 80 * 1024 * 1024;
/** Dialling again after a link closed: the first pause, doubled to the last. */
export const REDIAL_MS_MIN = 10;
export const REDIAL_MS_MAX = 500;
/** A pre-vote request or response waits this long for the first link to a peer. By then, a candidate has sent a newer request. */
export const EARLY_VOTE_MS_MAX = 100;
export const CALLS_PENDING_MAX = 10_000;
/** Upper limits for the key and value bytes in one snapshot chunk, and for unacknowledged chunks. A slow link uses less. */
export const SNAPSHOT_CHUNK_BYTES = 256 * 1024;
export const SNAPSHOT_WINDOW_CHUNKS = 8;
/** Frames held back by an injected delay. */
export const DELAYED_FRAMES_MAX = 10_000;

check(SNAPSHOT_CHUNK_BYTES * SNAPSHOT_WINDOW_CHUNKS < LINK_QUEUE_BYTES_MAX, "a snapshot must leave room for heartbeats on its link");
/** Links to a removed member stay open for so long. */
export const FAREWELL_MS = 500;
