import { HTTP2_LIMITS } from "../http2/index.ts";

/**
 * After a response, this much of the request's body is read and discarded before the client is told to stop. A client that is stopped right
 * after the response loses the response (curl 7.88 does so each time), and most bodies end within this limit.
 */
export const LATE_BYTES_MAX = HTTP2_LIMITS.STREAM_WINDOW_BYTES;
