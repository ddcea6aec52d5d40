/**
 * Connections of the peer port at once. Two per member and direction are enough; the rest is for single requests and for unknown clients.
 */
export const PEER_CONNECTIONS_MAX = 256;
/** Bytes and time that a connection has until its hello was answered. A hello and a member list are below 4 KiB. */
export const HELLO_BYTES_MAX = 64 * 1024;
export const HELLO_TIMEOUT_MS = 10_000;
/** Idle time after which the kernel sends TCP keep-alive probes to the peer. */
export const TCP_KEEP_ALIVE_MS = 15_000;
/**
 * How often a member pings each peer that it dialled, and after how long without any answer it closes the link. The kernel alone would
 * retransmit for 15 minutes, and after a long cut it waits up to two minutes before the next attempt.
 */
export const PEER_PING_MS = 1_000;
export const PEER_SILENCE_MS = 5_000;
/** Share of a core for reading the system's connection tables while clients connect without end, and what may be spent at once before. */
export const OWNER_SHARE = 0.2;
export const OWNER_BURST_MS = 1_000;
/** In a busy process a read mostly waits for the event loop, which costs nothing. Without this limit the pauses would multiply that wait. */
export const OWNER_PAUSE_MS_MAX = 250;
/** If a connection sends nothing for this long, its user is looked up, so that other users cannot fill the peer port. */
export const PROOF_WAIT_MS = 250;
/** How long a dial over loopback waits for the listener to look up its user. A new dial would only queue for the same lookup again. */
export const ADMISSION_MS_MAX = 60_000;
/** The size of one read from a connection table, which is about 3,500 rows. */
export const TABLE_READ_BYTES = 512 * 1_024;
/** The kernel formats at most a page for each piece of a `readv`, and stops at the first piece that it does not fill. */
export const TABLE_SLICE_BYTES = 2_048;
/** A failing lookup of connections' users is logged at most once in this time. */
export const OWNER_WARNING_MS = 60_000;
/** Limits of one run of lsof, netstat or tasklist. The connections that wait for it are refused if it exceeds them. */
export const OWNER_PROGRAM_MS_MAX = 20_000;
export const OWNER_OUTPUT_BYTES_MAX = 32 * 1_024 * 1_024;
