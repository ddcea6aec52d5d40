// Timing of the etcd client's failover. With several endpoints, the client probes the current one with a linearizable read. It switches
// endpoints if that probe fails and a probe of another endpoint succeeds. With these values, the client leaves a silent follower after about
// 1.5 s, and a silent leader as soon as the other members have replaced it.

/** Probe interval for an endpoint that has open calls or streams. */
export const PROBE_EVERY_MS = 500;
/** Probe interval after a failed probe, and for the other endpoints while the one in use is suspect. */
export const PROBE_RETRY_MS = 200;

/** How often the client checks whether a probe is due. */
export const PROBE_TICK_MS = 100;
/** An endpoint becomes suspect if a probe gets no response for this long. */
export const SUSPECT_AFTER_MS = 750;
/** The leader is probed at every tick for this long after a call has begun. */
export const LEADER_PROBING_MS = 200;
/** If a probe of the leader gets no response for this long, the client checks whether the other members have elected a new one. */
export const LEADER_SILENT_MS = 180;
/** On a slow link, that time is at least this multiple of the previous probe's duration. */
export const LEADER_SILENT_PROBES = 3;
/** How often the client reads the role of the endpoint in use. */
export const ROLE_EVERY_MS = 1_000;
/** Deadline of a probe. It must outlast a round trip over the slowest link that still works. */
export const PROBE_TIMEOUT_MS = 10_000;
/**
 * Once another endpoint has passed a probe, the current one gets this much longer to respond. After an election all
 * members recover at about the same time, and a failover would be needless.
 */
export const FAILOVER_GRACE_MS = 200;
/**
 * A write cannot safely be retried, because it may have been applied. So after a failover, a write that was already sent to the
 * previous endpoint waits up to this long for its response before it fails.
 */
export const WAIT_AFTER_FAILOVER_MS = 500;
/** The wait of WAIT_AFTER_FAILOVER_MS is cut short once the previous endpoint has been unresponsive for this long in total. */
export const UNANSWERED_PROBE_MS_MAX = SUSPECT_AFTER_MS + FAILOVER_GRACE_MS + WAIT_AFTER_FAILOVER_MS;
/** Probe results expire after this time. */
export const PROBE_RESULT_TTL_MS = 1_000;
/** A new write is held back until an endpoint is known to be healthy. After this time it is sent anyway. */
export const WRITE_DELAY_MS_MAX = 3_000;
/** A stream that has delivered a response within this time is not failed over, because its traffic may be what delays the probes. */
export const STREAM_SILENCE_MS = 2_000;
/** Attempts per endpoint, for one call or for a watch whose streams keep ending early. */
export const ATTEMPTS_PER_ENDPOINT = 2;
/**
 * The stream of an abandoned read stays open for this long, so that its response can arrive. A response that crosses a reset counts
 * against a limit of Node.js, which then ends the connection with all its calls and watches.
 */
export const ABANDONED_READ_GRACE_MS = 1_000;

/** Delay before a broken watch stream is reopened. */
export const REWATCH_PAUSE_MS = 50;
/** After this many consecutive attempts all members are probably down, and a watch that keeps waiting for them retries less often. */
export const REWATCH_FAST_ATTEMPTS = 10;
export const REWATCH_SLOW_PAUSE_MS = 500;
/** A watch stream that stays open for this long resets the count of attempts. */
export const WATCH_STABLE_MS = 1_000;
