// These are the timeouts, retry settings and size limits of the client that pulls and pushes container images.

/** The timeout for a connection and its TLS handshake. */
export const CONNECT_TIMEOUT_MS = 30_000;
/** A connection that transfers no data for this long is closed. */
export const IDLE_TIMEOUT_MS = 60_000;
/** Uploads may be idle for longer, because a registry computes the digest before it responds. */
export const UPLOAD_IDLE_TIMEOUT_MS = 10 * 60_000;
/** A request is attempted at most this often in total, as in containerd. */
export const ATTEMPTS_MAX = 5;
/** A failing mirror gets fewer attempts, because the registry itself is tried after it. */
export const MIRROR_ATTEMPTS_MAX = 2;
/** The wait before the first retry. It doubles with each further one. */
export const RETRY_DELAY_MS = 500;
/** The longest wait before a retry. A request fails immediately if `Retry-After` demands more, since an earlier retry would be refused too. */
export const RETRY_DELAY_MS_MAX = 30_000;
/** A request follows at most this many redirects, as in containerd. */
export const REDIRECTS_MAX = 10;
/** Limits a token service's response. Tokens have a few kilobytes. */
export const TOKEN_BYTES_MAX = 1024 * 1024;
/** An error's body is read up to this size, as in containerd. */
export const ERROR_BYTES_MAX = 64_000;
/** Limits the registry's own message in an error, which ends up in events and in the status of pods. */
export const ERROR_CHARS_MAX = 500;
/** A `WWW-Authenticate` header is parsed up to this length. */
export const CHALLENGE_CHARS_MAX = 8192;
