import { check } from "../../base/index.js";
import { DEFAULT_MAX_FRAME } from "./constants.js";

/** Largest frame payload that we accept and announce (the protocol's minimum). */
export const FRAME_BYTES_MAX = DEFAULT_MAX_FRAME;
/** The pieces of an incomplete frame are joined at this count, because each takes a few hundred bytes, however small it is. */
export const FRAME_PIECES_MAX = 64;
/** From this size on, the beginning of a DATA frame is delivered without waiting for its rest, which saves joining the two chunks. */
export const PARTIAL_DATA_BYTES_MIN = 512;
/** A header block over all its CONTINUATIONs, and the header list it decodes to (names + values + 32 a field, RFC 9113 6.5.2). */
export const HEADER_BLOCK_BYTES_MAX = 32 * 1024;
/** CVE-2024-27316: header blocks that never end. */
export const HEADER_BLOCK_FRAMES_MAX = 64;
export const HEADER_LIST_BYTES_MAX = 64 * 1024;
/** HPACK's dynamic table: what we announce, and the most we use of what the peer allows. */
export const HEADER_TABLE_BYTES = 4_096;
/** Decoded header blocks cached per connection: clients repeat a handful. */
export const HEADER_CACHE_ENTRIES = 64;
export const HEADER_CACHE_BLOCK_BYTES_MAX = 1_024;
/** Limit on the total decoded size of the cached header blocks. A block of 1 KiB can decode to 64 KiB of fields. */
export const HEADER_CACHE_BYTES_MAX = 32 * 1024;
/** The memory that is charged for the objects of each open stream, in addition to its headers. */
export const STREAM_OVERHEAD_BYTES = 2 * 1024;
/** Bytes that a peer may send on a stream, and on the whole connection, before we have processed them. */
export const STREAM_WINDOW_BYTES = 1024 * 1024;
export const CONNECTION_WINDOW_BYTES = 16 * 1024 * 1024;
/** Streams open at once on a connection. */
export const STREAMS_MAX = 10_000;
/** Bytes per connection that wait for the socket or for flow control, before producers are paused ... */
export const OUT_PAUSE_BYTES = 1024 * 1024;
/** ... and before a peer that does not read is disconnected. */
export const OUT_CUT_BYTES = 256 * 1024 * 1024;
/** Larger data is framed in bursts of this size, as the socket drains. It must be at least a socket's high-water mark, or no `drain` follows. */
export const BURST_BYTES = 512 * 1024;
/** Frames per period without useful work (PING, SETTINGS, PRIORITY, empty DATA, WINDOW_UPDATE, RST_STREAM); more are a flood. */
export const IDLE_FRAMES_MAX = 10_000;
/**
 * Streams that the peer may reset per period before their response has begun: CVE-2023-44487. How soon a reset follows its request is
 * no evidence: an attacker can delay it, and a slow server or link delivers an expired call together with its reset.
 */
export const RESETS_MAX = 50_000;
/** Streams per period that we reset after a protocol error of the peer: CVE-2025-8671. A correct peer causes none. */
export const STREAM_ERRORS_MAX = 1_000;
/** A connection gets no credit for stalls beyond this time, however many of them it has sat through. */
export const BACKLOG_MS_MAX = 60_000;
/** For each millisecond in which the server stood still, a client may have given up on this many calls that it had not read yet. */
export const BACKLOG_RESETS_PER_MS = 5;
export const FLOOD_PERIOD_MS = 10_000;
/** Incomplete messages, and messages whose stream has not ended, over all streams of a connection. */
export const HELD_BYTES_MAX = 128 * 1024 * 1024;
/** Without a running call a client has no reason to send PINGs more often; grpc-go: 2 h. */
export const IDLE_PING_MS_MIN = 2 * 3_600_000;
/** PINGs that came too early before the connection is closed. */
export const PING_STRIKES_MAX = 2;
/** With a longer output queue, the connection's reads wait until the client has received earlier answers. */
export const OUT_WAIT_BYTES = 64 * 1024 * 1024;

check(STREAM_WINDOW_BYTES <= CONNECTION_WINDOW_BYTES, "one stream must not be able to fill the connection's window alone");
check(OUT_PAUSE_BYTES < OUT_CUT_BYTES, "a slow reader is paused before it is cut");
check(OUT_WAIT_BYTES < OUT_CUT_BYTES, "the reads of a slow reader wait before it is cut");
check(BURST_BYTES < OUT_PAUSE_BYTES, "a large response alone must not stop the reading of requests");
