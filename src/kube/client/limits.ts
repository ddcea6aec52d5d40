/** Retries after responses that ask to try later (429, or any with Retry-After), before the caller gets the error. client-go: 10. */
export const RETRIES_MAX = 10;
/** Maximum number of retries of an idempotent write after an unknown outcome. */
export const UNKNOWN_OUTCOME_RETRIES_MAX = 3;
/** Longest single wait that a Retry-After may ask for, in seconds. */
export const RETRY_AFTER_SECONDS_MAX = 60;
/** Objects a page of a list. client-go's pager: 500. */
export const LIST_PAGE_OBJECTS = 500;
/** One watch lasts this long, and up to twice that: all watches of a client must not end together. client-go: 5 to 10 min. */
export const WATCH_SECONDS_MIN = 300;
/** Unread bytes of a loopback stream before the writer must wait. */
export const LOOPBACK_QUEUE_BYTES = 1024 * 1024;
/** Longest line of a watch stream: an object is at most 1.5 MiB stored, its JSON a few times that. */
export const WATCH_LINE_BYTES_MAX = 16 * 1024 * 1024;
/** Largest response that is read as a whole. */
export const ANSWER_BYTES_MAX = 512 * 1024 * 1024;
/** Requests to one server at a time, watches left out; over HTTP/1.1 each has a socket of its own. */
export const SOCKETS_MAX = 64;
/** HTTP/2 connections to one server: a new one when all streams of the others are taken. */
export const CONNECTIONS_MAX = 16;
/** Retries of a request that the server refused without processing it, before the caller gets the error. */
export const REFUSALS_MAX = 5;
/** Timeout for TCP and TLS together. */
export const CONNECT_MS_MAX = 10_000;
/**
 * After this long without data, the client sends a PING, and the server has `SERVER_ANSWER_MS` to answer: a stopped server closes no
 * connection. client-go: 30 and 15 s. Shorter here, because a node's lease would expire in that time.
 */
export const SERVER_SILENCE_MS = 5_000;
export const SERVER_ANSWER_MS = 5_000;
/**
 * A connection with open requests is checked this often. It gets a PING after 1 s without data, and becomes suspect 0.75 s later; a
 * handshake becomes suspect after 1 s. It is closed that early only if a new connection finds a ready server.
 */
export const CONNECTION_CHECK_MS = 250;
export const PING_AFTER_CHECKS = 4;
export const SILENT_AFTER_CHECKS = 7;
/**
 * While a response is awaited, a connection is also checked this often. It gets a PING at the first check without data, and is overdue at the second.
 * An overdue connection is closed only if a ready server names its master as a replaced leader.
 */
export const RESPONSE_CHECK_MS = 100;
/** These checks pause for this long after an overdue connection has received data after all. */
export const SLOW_CONNECTION_MS = 10_000;
/** An upload of at least 128 KiB/s is not mistaken for an unresponsive server. */
export const UPLOAD_BYTES_PER_CHECK = 32 * 1024;
/** Timeout for a new connection and its response to /readyz. Source: --etcd-readycheck-timeout. */
export const READINESS_TIMEOUT_MS = 2_000;
/** Within that timeout, a server that is not ready is polled at this interval. */
export const READINESS_POLL_MS = 100;
/** The interval and maximum number of searches for a ready server after a GOAWAY, while neither that server nor any other is ready. */
export const SEARCH_RETRY_MS = 500;
export const SEARCHES_MAX = 20;
/** Maximum number of times that one request fails over to another server. */
export const FAILOVERS_MAX = 3;
/** Maximum number of addresses that are kept in addition to the configured one. */
export const SERVERS_MAX = 9;
/** Unread bytes of a response before the client stops reading from the connection. */
export const ANSWER_QUEUE_BYTES = 1024 * 1024;
/** Timeout for a request without a response, in milliseconds. client-go relies on the server's own timeout of 60 s for lists and writes. */
export const ANSWER_MS_MAX = 65_000;

/** Reflector: first pause after a failure, and the longest, in milliseconds; doubled each time, up to once more at random. */
export const RELIST_MS_MIN = 200;
export const RELIST_MS_MAX = 30_000;
/** A watch that lived this long was healthy: its end resets the pauses. */
export const HEALTHY_WATCH_MS = 5_000;

/** Changes per kind that a standby keeps undecoded: about 0.2 s of work at a takeover. */
export const BACKLOG_BYTES_MAX = 8 * 1024 * 1024;
/** Decoded at once when there are more: to find the oldest entry of a map, V8 passes over all that were deleted before it. */
export const BACKLOG_STEP_BYTES = 64 * 1024;
/** What an event counts for there that came decoded: its size is not known any more. */
export const EVENT_BYTES = 1_024;

/** Work queue's pauses of a key that fails, in milliseconds. client-go: 5 ms doubled up to 1000 s. */
export const REQUEUE_MS_MIN = 5;
export const REQUEUE_MS_MAX = 1_000_000;
/** All keys of a queue together: 10 failures a second, 100 at once. client-go's bucket. */
export const REQUEUES_PER_SECOND = 10;
export const REQUEUES_BURST = 100;

/** Lease election, in milliseconds: kube-controller-manager's and kube-scheduler's defaults. */
export const LEASE_MS = 15_000;
export const RENEW_DEADLINE_MS = 10_000;
export const RETRY_PERIOD_MS = 2_000;
/** A Lease lasts at least so many times as long as its renewal took lately, up to so many times its usual length. Ours. */
export const LEASE_RENEWALS = 5;
export const LEASE_STRETCH_MAX = 4;
/**
 * A holder that is known to run stops leading after this many renew deadlines. That must be well within a node's grace period, or the node
 * controller would take a store that accepts no writes for silent nodes.
 */
export const LIVE_HOLDER_DEADLINES = 3;
/** Tries are spread by up to this share of the period. */
export const RETRY_JITTER = 1.2;

/** Events of one source about one object: a burst of 25, then one in 5 minutes (client-go's spam filter). */
export const EVENT_BURST = 25;
export const EVENTS_PER_SECOND = 1 / 300;
/** Events that differ only in their message: from the 10th within 10 minutes on, they are combined into one. */
export const EVENTS_ALIKE_MAX = 10;
export const EVENTS_ALIKE_MS = 600_000;
/** Objects and messages remembered for counting: client-go's LRU. */
export const EVENT_CACHE_ENTRIES = 4_096;
/** A recorder drops new events while this many wait, because an event is never worth blocking for. Source: client-go's maxQueuedEvents. */
export const EVENT_QUEUE_MAX = 1_000;
/** A busy component writes its events later. After this time it writes one per check, which is kube-scheduler's rate of 50 per second. */
export const EVENT_HELD_MS_MAX = 10_000;
/** How often a busy component is asked whether it still is. */
export const EVENT_HELD_LOOK_MS = 20;
/** After a burst of work, its objects still change for a while: the events are written when the component was idle for this long. */
export const EVENT_CALM_MS = 1_000;
/** With this few waiting events it is not a burst. */
export const EVENTS_FEW = 10;
/** When a component stops, its waiting events must be written within this time, or are lost: a master has 900 ms to stop everything. */
export const EVENT_STOP_MS = 500;
/** A series of events.k8s.io without news for this long is over; one that goes on is written as often. client-go: 6 and 30 min. */
export const SERIES_OVER_MS = 360_000;
export const SERIES_WRITE_MS = 1_800_000;
/** How often ended series are removed. Ours. */
export const SERIES_LOOK_MS = 60_000;
/** events.k8s.io's note. */
export const EVENT_NOTE_BYTES_MAX = 1_024;
/** Events that one recorder writes at once. Ours: one after another a fast scheduler would outrun them. */
export const EVENT_WRITES_MAX = 32;
/** A program that a kubeconfig names for credentials must end within this. Ours: it cannot ask a person. */
export const CREDENTIALS_MS_MAX = 30_000;
/** Files of a certificate are read again after this. Source: client-go. */
export const CERTIFICATE_FILES_MS = 5 * 60_000;

/** `apply` waits this long for a CRD to be served, as Helm does. */
export const CRD_WAIT_MS_MAX = 60_000;
export const CRD_POLL_MS = 50;
/** Maximum number of times that `changeOnce` rereads after a conflict. */
export const CHANGE_CONFLICTS_MAX = 10;
/** A new leader checks this often whether its caches have caught up. */
export const CATCH_UP_CHECK_MS = 200;
/** It waits no longer than this, because one kind that cannot be read, such as Secrets without their key, must not stop all controllers. */
export const CATCH_UP_MS_MAX = 30_000;
/** A refused watch or Lease is logged once the refusal has lasted this long. */
export const REFUSAL_QUIET_MS = 2_000;
