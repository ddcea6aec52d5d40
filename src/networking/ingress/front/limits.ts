/** Connections of all clients together, at all ports. */
export const CONNECTIONS_MAX = 4_096;
/** Requests that wait for their answer to end, of all clients together: an HTTP/2 connection carries many. */
export const REQUESTS_MAX = 16_384;
/** Open at once on an HTTP/2 connection, of a client and to a backend. Source: RFC 9113, 6.5.2 advises no less than 100. */
export const STREAMS_MAX = 100;
/** Limit of the headers of a request or a response. Node.js' default for HTTP/1.1. */
export const HEADER_BYTES_MAX = 16 * 1024;
/** A client or a backend may send this much ahead on an HTTP/2 stream while the other side is slow. */
export const WINDOW_BYTES = 256 * 1024;
/**
 * Node.js stops reading an HTTP/2 connection that holds more than this many megabytes, which would stall all of its streams. So it is
 * more than they can hold together: each has a window of input, less than a window of output, and headers and trailers both ways. Twice
 * that leaves room for the bookkeeping of Node.js and nghttp2.
 */
export const SESSION_MEMORY_MB = Math.ceil((2 * STREAMS_MAX * (2 * WINDOW_BYTES + 4 * HEADER_BYTES_MAX)) / 1_000_000);
/** From the connection to the end of the TLS handshake or the first bytes. */
export const FIRST_BYTES_MS = 10_000;
/** An HTTP/2 connection without a stream ends after this. */
export const IDLE_MS = 120_000;
/** A connection over HTTP/1.1 ends so long after its last request. */
export const KEPT_MS = 30_000;
/** A peer that reads nothing for so long is disconnected, since the bytes that wait for it cost memory. */
export const STALLED_MS = 120_000;
/** Bytes of a body that wait for a mirror. A mirror that is slower than the backend misses the request. */
export const MIRROR_BYTES_MAX = 256 * 1024;
/** Probes from then on find out that the machine at the other end is gone. */
export const KEEP_ALIVE_MS = 60_000;
/** An upload may take as long as it needs; only the headers have a time limit, Node.js' default. */
export const REQUEST_MS_MAX = 0;

/** Connections to one backend, of each protocol. */
export const BACKEND_SOCKETS_MAX = 1_024;
export const BACKEND_IDLE_SOCKETS_MAX = 256;
/** An HTTP/1.1 connection gets no further requests after this time, because an endpoint may be a load balancer that only spreads new connections. */
export const BACKEND_CONNECTION_MS = 60_000;
/** Parts of a body up to this size are copied, so that they travel with what stands before them. */
export const JOINED_BYTES_MAX = 64 * 1024;
/**
 * Streams to one backend are spread over this many HTTP/2 connections. More are opened only if all are full, up to BACKEND_SOCKETS_MAX.
 * A retired connection stays open besides these until its last stream ends.
 */
export const BACKEND_SESSIONS_MAX = 16;
/** An HTTP/2 connection gets no further streams after this time, for the same reason as with HTTP/1.1. */
export const BACKEND_SESSION_MS = 60_000;
/**
 * An HTTP/2 connection gets no further streams after this many were cancelled. The backend's frames that cross a reset count against
 * a limit of Node.js, which then ends the connection. A Node.js that is linked with nghttp2 1.68 does so after about 1,000 DATA frames.
 */
export const BACKEND_CANCELS_MAX = 16;
/** After a cancel, a connection is retired unless the backend acknowledges a SETTINGS frame within this time, as a paused one does not. */
export const BACKEND_SETTINGS_ACK_MS = 1_000;
/** A request tries to connect this many times, each time to another endpoint if the Service has enough. */
export const CONNECT_TIMES = 3;
