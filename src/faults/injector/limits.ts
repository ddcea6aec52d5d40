// These are the limits of the fault injector, which injects faults into clients' requests and records their activity in
// an in-memory journal.

/** At most this many faults can be set at the same time. */
export const FAULTS_MAX = 100;
/**
 * A journal keeps this many events, each of which records one request or one delivery on a watch. When it is full, the older half is
 * dropped.
 */
export const JOURNAL_EVENTS_MAX = 10_000;
/**
 * One journal event lists at most this many objects. If a list response has more, the journal omits the rest. It still records the
 * response's revision, which shows how recent the client's copy of the omitted objects is.
 */
export const OBJECTS_PER_EVENT_MAX = 500;
/** Limits the total number of object names in a journal's events. */
export const JOURNAL_OBJECTS_MAX = 100_000;
/** A fault delays at most this many bytes of one watch's events. Beyond that, the watch is reset like a slow client's. */
export const BUFFERED_BYTES_MAX = 16 * 1024 * 1024;
/** A report lists at most this many open watches. */
export const REPORTED_WATCHES_MAX = 2_000;
/** Client activity is recorded for this long after a fault was set or a report was requested. */
export const OBSERVE_MS = 600_000;
/**
 * The masters share a counter of the requests that each fault has affected. A master polls it this often, to report the
 * count and to end a fault that has reached its limit.
 */
export const SHARED_COUNTERS_POLL_MS = 50;
/** A User-Agent is truncated to this length. */
export const AGENT_CHARS_MAX = 200;
