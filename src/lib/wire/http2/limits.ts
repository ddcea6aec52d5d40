import { check } from "../../base/index.ts";
import { DEFAULT_MAX_FRAME } from "./constants.ts";

/** Largest frame payload that we accept and announce (the protocol's minimum). */
export const FRAME_BYTES_MAX = DEFAULT_MAX_FRAME;
/** The pieces of an incomplete frame are joined at this count, because each takes a few hundred bytes, however small it is. */
export const FRAME_PIECES_MAX = 64;
/** From this size on, the beginning of a DATA frame is delivered without waiting for its rest, which saves joining the two chunks. */
export const PARTIAL_DATA_BYTES_MIN = 512;
/**
 * CVE-2024-27316: header blocks that never end. In full frames this is 1 MiB, the most that Go's HTTP servers accept. A block must be
 * decoded even if its call is refused, because it changes the table that all calls share.
 */
export const HEADER_BLOCK_FRAMES_MAX = 64;
/** A call whose decoded headers are larger fails alone (names + values + 32 a field, RFC 9113 6.5.2). */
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
/** A connection's budget for wasted work. The next three limits say how much of one kind uses all of it. */
export const FLOOD_BUDGET = 50_000;
/** Frames that nothing invited and that serve no request, such as PING, SETTINGS, PRIORITY, WINDOW_UPDATE or empty DATA. */
export const IDLE_FRAMES_MAX = 10_000;
/**
 * Streams that are refused, or that the peer resets before their response has begun: CVE-2023-44487. How soon a reset follows its request
 * is no evidence: an attacker can delay it, and a slow server or link delivers an expired call together with its reset.
 */
export const RESETS_MAX = 50_000;
/** Streams that we reset after a protocol error of the peer: CVE-2025-8671. A correct peer causes none. */
export const STREAM_ERRORS_MAX = 1_000;
/** The budget is renewed after this time. */
export const FLOOD_PERIOD_MS = 10_000;
/** Each response refills the budget by this much, so a busy proxy may cancel ten calls for each one that is served, at any rate. */
export const REFUND_PER_RESPONSE = 10;
/** A connection gets no credit for stalls beyond this time, however many of them it has sat through. */
export const BACKLOG_MS_MAX = 60_000;
/** A client may react to one frame with a WINDOW_UPDATE for its stream and one for the connection, a PING, and SETTINGS or a reset. */
export const REPLIES_PER_FRAME = 4;
/** Clients return window as their application reads, so a large frame invites one more reply for each piece of this size. */
export const BYTES_PER_REPLY = 512;
/** No more invitations are saved up, so that a flood ends soon even on a connection that has been served for days. */
export const INVITED_FRAMES_MAX = 100_000;
/** Incomplete messages, and messages whose stream has not ended, over all streams of a connection. */
export const HELD_BYTES_MAX = 128 * 1024 * 1024;
/** PINGs that came too early before the connection is closed. */
export const PING_STRIKES_MAX = 2;
/** With a longer output queue, the connection's reads wait until the client has received earlier answers. */
export const OUT_WAIT_BYTES = 64 * 1024 * 1024;

check(STREAM_WINDOW_BYTES <= CONNECTION_WINDOW_BYTES, "one stream must not be able to fill the connection's window alone");
check(OUT_PAUSE_BYTES < OUT_CUT_BYTES, "a slow reader is paused before it is cut");
check(OUT_WAIT_BYTES < OUT_CUT_BYTES, "the reads of a slow reader wait before it is cut");
check(BURST_BYTES < OUT_PAUSE_BYTES, "a large response alone must not stop the reading of requests");
