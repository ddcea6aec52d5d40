/** Time limit of a status request. A healthy master answers within milliseconds, one on a busy machine within seconds: it must not be
 *  reported as lost, nor a restart be suggested for it. */
export const STATUS_TIMEOUT_MS = 2_000;
/** With less free disk masters raise an alarm (`FREE_DISK_BYTES_MIN` of the store), and end when nothing is left. */
export const FREE_DISK_BYTES_MIN = 64 * 1024 * 1024;
/** How long a started or restarted master may take to answer. */
export const START_TIMEOUT_MS = 60_000;
/** How long a process may take to end after a stop request. */
export const EXIT_TIMEOUT_MS = 10_000;
/** A reported deadlock is believed after this time, because members still report it between a repair and the next election. */
export const DEADLOCK_CONFIRM_MS = 5_000;
export const POLL_MS = 10;
/** A member is reported if its applied index is this far behind the commit index. etcd refuses writes at the same gap. */
export const LAG_ENTRIES_MAX = 5_000;
/** A disk is reported if its syncs take longer. This is etcd's limit for a slow request; a good disk needs less than 10 ms. */
export const SLOW_SYNC_MS = 100;
/** How long a master may take to respond again after SIGCONT. */
export const RESUME_MS_MAX = 30_000;
/** A request to a master that cannot respond now has this long to reach its socket. */
export const UNANSWERED_SEND_MS = 1_000;
