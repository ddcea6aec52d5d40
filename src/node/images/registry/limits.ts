/** Time for a connection and its TLS handshake. */
export const CONNECT_MS = 30_000;
/** A connection on which nothing moves for so long is given up. */
export const SILENCE_MS = 60_000;
/** Uploads may be silent for longer, because a registry computes the digest before it responds. */
export const UPLOAD_SILENCE_MS = 10 * 60_000;
/** Attempts of one request, including the first. Source: containerd. */
export const ATTEMPTS_MAX = 5;
/** A failing mirror gets fewer attempts, because the registry itself is tried after it. */
export const MIRROR_ATTEMPTS_MAX = 2;
/** The wait before the first retry. It doubles with each further one. */
export const RETRY_DELAY_MS = 500;
/** The longest wait. A request fails immediately if `Retry-After` demands more, since an earlier retry would be refused too. */
export const RETRY_DELAY_MS_MAX = 30_000;
/** Redirects of one request. Source: containerd. */
export const REDIRECTS_MAX = 10;
/** Size of a token service's response. Tokens have a few kilobytes. */
export const TOKEN_BYTES_MAX = 1024 * 1024;
/** Size of an error's body that is still read. Source: containerd. */
export const ERROR_BYTES_MAX = 64_000;
/** Length of a registry's own text in an error, which ends up in events and in the status of pods. */
export const ERROR_CHARS_MAX = 500;
/** Length of a `WWW-Authenticate` header that is parsed. */
export const CHALLENGE_CHARS_MAX = 8192;
