/** Kubernetes: largest body of a write. */
export const BODY_BYTES_MAX = 3 * 1024 * 1024;
/** Bodies from this size on are worked on in pieces. Ours: below it a write takes a few milliseconds. */
export const LARGE_BODY_BYTES = 64 * 1024;
/** Kubernetes gzips answers from this size on. */
export const GZIP_BYTES_MIN = 128 * 1024;
/** Kubernetes --min-request-timeout: a watch ends after this to twice this. */
export const WATCH_SECONDS_MIN = 1_800;
/** Bookmarks of watches that ask for them. */
export const BOOKMARK_MS = 60_000;
/** Before a watch ends, a last one lets the client go on without a list. */
export const LAST_BOOKMARK_SECONDS = 2;
/** Bytes that may wait for a watcher that does not read, before it is cut. */
export const WATCH_QUEUE_BYTES_MAX = 8 * 1024 * 1024;
/** Initial objects of a watch that wait for the client; more are encoded as it reads. Node takes one new connection in each turn of its loop: with
 *  1 MB a turn took so long that others waited for seconds. */
export const WATCH_AHEAD_BYTES = 128 * 1024;
/** Initial objects are written so many together: a write costs as much as an event. */
export const WATCH_SLICE_BYTES = 32 * 1024;
/** Changes that wait behind what a watch begins with, before it is cut. */
export const WATCH_BEHIND_MAX = 100_000;
/** Kubernetes: a fieldManager's length. */
export const FIELD_MANAGER_CHARACTERS_MAX = 128;
/** A continue token as it is sent. */
export const CONTINUE_TOKEN_BYTES_MAX = 64 * 1024;
/** Characters of all warnings of a response; if there are more, each is cut to CUT_WARNING_RUNES. As in Kubernetes' recorder. */
export const WARNING_RUNES_MAX = 4 * 1024;
export const CUT_WARNING_RUNES = 256;
/** Questions to a conversion webhook about the owners of one object: a few for each version that its managers use. */
export const OWNER_CONVERSIONS_MAX = 100;
/** Objects that a selector looks at between two looks at the clock: a few milliseconds, where all have to be decoded. */
export const SELECTED_AT_ONCE = 64;
/** A list whose stored objects exceed this size is encoded as its client reads it, in pieces of `LIST_CHUNK_BYTES`. */
export const WHOLE_LIST_BYTES_MAX = 256 * 1024;
export const LIST_CHUNK_BYTES = 64 * 1024;
/** YAML of at least this size is parsed in steps. Trimast chose it because smaller bodies take only a few milliseconds. */
export const STEPPED_YAML_BYTES = 4 * 1024;
/** Limits how many large YAML bodies are parsed at a time, at up to 150 MB each, and how many may wait. Further requests get 429. */
export const LARGE_YAML_LIMITS = { runningMax: 2, waitingMax: 200 } as const;
