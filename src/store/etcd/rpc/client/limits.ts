// With several endpoints, these add up to the time in which a client leaves one that is silent: about 2 s, or the end of an election.

/** While there are calls or streams, an endpoint in use is probed so often. */
export const PROBE_EVERY_MS = 500;
/** After a probe that failed, and at the other endpoints while one in use is suspect. */
export const PROBE_AGAIN_MS = 200;
export const PROBE_TICK_MS = 100;
/** A probe without an answer for so long makes its endpoint suspect. */
export const PATIENCE_MS = 750;
/** Deadline of a probe. It must outlast a round trip over the slowest link that still works. */
export const PROBE_MS_MAX = 10_000;
/** After an election all members answer again at about the same time: the one in use gets so much longer than the first. */
export const GRACE_MS = 200;
/** A write that was sent to an endpoint that the client has left may still be answered for so long. */
export const LINGER_MS = 500;
/** But not beyond this much silence: after an election, the write has had its time. */
export const WRITE_SILENCE_MS_MAX = PATIENCE_MS + GRACE_MS + LINGER_MS;
/** An older result of a probe says nothing about now. */
export const VERDICT_MS_MAX = 1_000;
/** A write waits so long for an endpoint that is known to be healthy, and is then sent all the same. */
export const WRITE_HOLD_MS_MAX = 3_000;
/** A stream of responses that is still flowing is not given up, though it may keep probes waiting. */
export const STREAM_SILENCE_MS = 2_000;
/** Tries of one call, and of a watch without a stream that lasted, for each endpoint. */
export const TRIES_PER_ENDPOINT = 2;
export const REWATCH_PAUSE_MS = 50;
/** After so many tries in a row all members are probably down, and a watch that keeps waiting for them tries less often. */
export const REWATCH_QUICK_TRIES = 10;
export const REWATCH_SLOW_PAUSE_MS = 500;
/** A watch stream that was open for so long starts the count of tries again. */
export const WATCH_LASTED_MS = 1_000;
