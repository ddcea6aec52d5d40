// Timeouts and memory limits for the servers' HTTP/1.1, HTTP/2 and WebSocket connections.

import { usableMemoryBytes } from "../../host/process/index.ts";

const MIB = 1024 * 1024;
/** Connections get a quarter of a small machine or container. The lower bound leaves room for the largest requests. */
const connectionsBytesMaxFor = (memoryBytes: number): number => Math.min(512 * MIB, Math.max(128 * MIB, Math.floor(memoryBytes / 4)));

/** An HTTP/2 client must send its preface and SETTINGS within this time. */
export const HANDSHAKE_TIMEOUT_MS = 10_000;
/** Time for the peer to read the last frame and close. */
export const LINGER_MS = 2_000;
/** A client that is sent away has this long to acknowledge the first GOAWAY. Streams that arrive later are refused. */
export const GOAWAY_ACK_TIMEOUT_MS = 1_000;
/** Time for a WebSocket peer to read the last messages and close. */
export const WEBSOCKET_LINGER_MS = 5_000;
/** Memory limit for all connections of a process together. It covers incomplete requests and unsent responses. */
export const CONNECTIONS_BYTES_MAX = connectionsBytesMaxFor(usableMemoryBytes());
/** How many times idle connections are checked in one period, which is the keep-alive interval or timeout, whichever is shorter. */
export const KEEPALIVE_CHECKS_PER_PERIOD = 4;
/** If a keep-alive check is late by more than this many periods, the process is assumed to have been suspended. */
export const LATE_PERIODS_MAX = 2;
/** How often a thread with HTTP/2 connections checks whether it has stood still. */
export const STALL_CHECK_MS = 500;
/** Buffered output of this size is flushed at once, instead of at the end of the event loop iteration. */
export const FLUSH_THRESHOLD_BYTES = 4 * 1024;
/** The number of file descriptors that are reserved for the WAL, the database and peer connections. etcd reserves the same number. */
export const DESCRIPTORS_RESERVED = 150;
/** A request body is read only when the memory budget has room for this multiple of its size, or is at least half free. */
export const UPLOAD_HEADROOM_FACTOR = 64;
/** How often uploads and responses that wait for memory check whether enough is free. */
export const MEMORY_POLL_MS = 50;
/** After waiting this long for memory, an upload or a response starts anyway. The connection that uses the most memory may then be closed. */
export const MEMORY_WAIT_MS_MAX = 10_000;
/** Large responses are produced only while the thread's connections use less than this fraction of the memory limit. */
export const RESPONSES_SHARE = 1 / 4;
/** A response that would take the connections beyond this fraction waits for MEMORY_WAIT_MS_MAX, however small it is. */
export const RESPONSES_SHARE_MAX = 3 / 4;
/** However little memory is free, an HTTP/2 connection with less unsent output gets further responses. */
export const UNSENT_BYTES_ALWAYS_ALLOWED = 256 * 1024;
/** At most this many exceeded limits are logged in one period, so that a flood of connections cannot fill the disk. */
export const LIMIT_LOG_LINES_MAX = 20;
export const LIMIT_LOG_PERIOD_MS = 10_000;
/** While large responses wait for memory, a connection that uses at least this much memory is closed if it stalls. */
export const STALLED_BYTES_MIN = 1024 * 1024;
/** A connection counts as stalled after this long without progress. */
export const STALLED_MS_MAX = 5_000;
/** Smaller HTTP/1.1 bodies are not counted, because they are no larger than a connection's own buffers. */
export const COUNTED_BYTES_MIN = 16 * 1024;
/**
 * Responses that are produced on demand pause at this many unsent bytes. The value must be at least a socket's high-water mark,
 * or no `drain` event follows.
 */
export const PAUSE_THRESHOLD_BYTES = 64 * 1024;
/** The memory that is charged for the objects of an open HTTP/1.1 request. */
export const REQUEST_OVERHEAD_BYTES = 4 * 1024;
/** The memory that is charged for each header line or WebSocket message, in addition to its contents. */
export const ITEM_OVERHEAD_BYTES = 200;
/** An HTTP/1.1 connection is closed after a response if Node's parser would keep more than this many bytes of its request headers. */
export const PARSER_BYTES_MAX = 16 * 1024;
/** A chunked request may end with trailers, which Node limits like headers. No listener allows larger headers. */
export const TRAILER_BYTES_MAX = 1024 * 1024;
/** The socket is paused when this many WebSocket messages are unread. */
export const WEBSOCKET_UNREAD_MAX = 16;

/** A server that is closing keeps an HTTP/1.1 connection for this long after its last response, in case its next request is on the way. */
export const NEXT_REQUEST_MS_MAX = 1_000;
/** A server that is closing waits this long for the first request of a connection, which includes a TLS handshake. */
export const FIRST_REQUEST_MS_MAX = 1_000;
/** A server that is closing accepts its backlog of connections for at most this long. */
export const ACCEPT_BACKLOG_MS_MAX = 100;
/** In a longer turn of the event loop, a connection is too likely to have arrived unnoticed. */
export const QUIET_TURN_MS_MAX = 0.1;
