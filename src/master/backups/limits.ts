export const MEGABYTE = 1024 * 1024;
/** No scheduled backup is saved sooner after a start: the member catches up first, and a new cluster gets its first objects. */
export const SETTLE_MS = 30_000;
/** Between two looks at the folder. The wall clock may jump, and backups may be moved away. */
export const LOOK_MS = 60_000;
/** After a failed backup. Each attempt reads the whole store. */
export const RETRY_MS = 5 * 60_000;
/** A backup that has been due for so long is overdue. A large store takes minutes. */
export const OVERDUE_MS = 15 * 60_000;
/** A backup leaves this much free, and its own size again for a snapshot from the leader. The store refuses writes below 64 MB. */
export const RESERVE_BYTES = 256 * MEGABYTE;
/** Written between two syncs and checks of the free space. One sync of a whole backup would stall those of the log. */
export const STEP_BYTES = 8 * MEGABYTE;
/** How long a master's stop waits for a backup under way to remove its files. The next start removes what is left. */
export const STOP_MS_MAX = 500;
