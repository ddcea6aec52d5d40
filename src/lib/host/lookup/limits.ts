/** The lookups that one helper runs at a time. libuv gives them half of its pool, so a helper has twice as many threads. */
export const HELPER_LOOKUPS_MAX = 32;
/** Another helper starts when the others are full. If this many are full, a lookup of a further name fails immediately. */
export const HELPERS_MAX = 8;
/** A helper ends after this long without a lookup, which frees its memory. */
export const HELPER_IDLE_MS = 300_000;
/** After a helper has failed to start, lookups run in the calling process for this long. */
export const HELPER_RETRY_MS = 10_000;
/** While lookups are pending, a helper gets a ping this often. */
export const HELPER_PING_MS = 1_000;
/** A helper that has left this many pings without a reply is killed, and the next lookup starts another. */
export const HELPER_PINGS_MAX = 5;
