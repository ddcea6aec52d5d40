/** Above --max-request-bytes, for the envelope: etcd's grpcOverheadBytes. */
export const GRPC_OVERHEAD_BYTES = 512 * 1024;
/** Maximum number of renewals in progress on one stream. Beyond it the stream is paused. */
export const KEEP_ALIVES_PENDING_MAX = 10_000;
/** Maximum backlog of a paused stream. It exceeds what fits in a flow-control window, so only the gateway, which has no window, can reach it. */
export const BACKLOG_MESSAGES_MAX = 256 * 1024;
/** The memory that a message in the backlog uses in addition to its bytes. */
export const BACKLOG_MESSAGE_OVERHEAD_BYTES = 100;
/** First bytes of a connection must say within this what it speaks. */
export const SNIFF_TIMEOUT_MS = 10_000;
/** Client connections at once. */
export const CONNECTIONS_MAX = 16_384;
/** A locked name's own lease when the client gave none. etcd: 60 s. */
export const SESSION_TTL_SECONDS = 60;
/** Connections that have not said yet what they speak: beyond these the oldest is closed, so that silent ones do not block others. */
export const SNIFFING_MAX = 1_024;
/** Silence after which the kernel asks whether the peer's machine still lives. */
export const TCP_KEEP_ALIVE_MS = 60_000;
/** Questions about types and services that wait on one stream. */
export const REFLECTIONS_PENDING_MAX = 1_000;
/** Requests of reads that wait on a connection until its client has taken other answers. */
export const WAITING_READS_BYTES_MAX = 16 * 1024 * 1024;
/** How late a call's deadline may be noticed, and how many timers run: one. */
export const DEADLINE_STEP_MS = 16;
/** etcd's --grpc-keepalive-min-time, -interval and -timeout. */
export const KEEPALIVE_MIN_TIME_MS = 5_000;
export const KEEPALIVE_INTERVAL_MS = 2 * 3_600_000;
export const KEEPALIVE_TIMEOUT_MS = 20_000;
/** Long reads that wait for memory; further ones are refused. */
export const LONG_READS_WAITING_MAX = 10_000;
/** A response that takes no more memory than this never waits for the responses of other clients. */
export const UNQUEUED_BYTES_MAX = 1024 * 1024;
/** A larger response goes to its connection in pieces, even if it was encoded whole, so that it never counts as a flood of output. */
export const WHOLE_RESPONSE_BYTES_MAX = 8 * 1024 * 1024;
/** A response with this many single keys stays below that size, with values up to the default limit of a request. */
export const FEW_KEYS_MAX = 4;
export const COPIED_PIECE_BYTES = 256 * 1024;
/** Bytes of JSON that the gateway produces at a time. */
export const JSON_PIECE_BYTES = 64 * 1024;
/** The memory that is charged for a watcher's objects, in addition to its keys. */
export const WATCHER_OVERHEAD_BYTES = 512;
/** Events wait for the end of their turn if this many watchers of a stream get them, until the stream has this many bytes waiting. */
export const BATCHED_WATCHERS_MIN = 8;
export const BATCHED_BYTES_MAX = 256 * 1024;
export const BATCHED_EVENT_OVERHEAD_BYTES = 16;
/** After such events have left, the stream's next ones wait this long for each watcher that got them, up to the maximum. */
export const BATCHED_WAIT_MS_PER_WATCHER = 0.2;
export const BATCHED_WAIT_MS_MAX = 20;
/** All streams of a thread together may hold back this many bytes of events. */
export const BATCHED_TOTAL_BYTES_MAX = 2 * 1024 * 1024;

/** A stopping member lets a watch, a keep-alive or a lock run for this long, so that its client has read GOAWAY before the call ends. */
export const OPEN_ENDED_GRACE_MS = 100;
/**
 * The only member of a cluster has nowhere to send its clients, so its stop keeps an idle HTTP/1.1 connection only this long. That is
 * enough for a busy client, whose next write would otherwise meet the closing connection and have an unknown outcome.
 */
export const ONLY_MEMBER_NEXT_REQUEST_MS_MAX = 100;
