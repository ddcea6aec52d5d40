/** Faults that are set at once. */
export const FAULTS_MAX = 100;
/** Events that a journal keeps; when it is full, the older half goes. */
export const JOURNAL_EVENTS_MAX = 10_000;
/** Objects that one event names. The revision of a longer list still says how much the client knows. */
export const SHOWN_MAX = 500;
/** Names in all events of a journal. */
export const JOURNAL_NAMES_MAX = 100_000;
/** What a fault holds back of one watch. Beyond it the watch is reset, as that of a client which does not read. */
export const HELD_BYTES_MAX = 16 * 1024 * 1024;
/** Open watches in one report. */
export const REPORTED_WATCHES_MAX = 2_000;
/** How long clients are observed after a fault was set, or their events were requested. */
export const OBSERVE_MS = 600_000;
/** How often a master looks for hits on the others, to report them and to end a spent fault. */
export const TALLY_POLL_MS = 50;
