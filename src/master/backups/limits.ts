// These constants set the timing and the disk usage of the masters' scheduled store backups.

export const MEGABYTE = 1024 * 1024;
/**
 * Minimum delay of a scheduled backup after the master starts, so that its store member can catch up and a new cluster can
 * get its first objects.
 */
export const FIRST_BACKUP_DELAY_MS = 30_000;
/** Interval between scans of the backup folder. They are needed because the wall clock may jump and backups may be moved away. */
export const SCAN_INTERVAL_MS = 60_000;
/** Delay after a failed backup. It is long because each attempt reads the whole store. */
export const RETRY_DELAY_MS = 5 * 60_000;
/** A backup that has been due for this long is overdue. Saving a large store takes minutes. */
export const OVERDUE_AFTER_MS = 15 * 60_000;
/**
 * A backup must leave this much disk space free, plus enough to receive a snapshot from the leader. The store rejects
 * writes below 64 MB free.
 */
export const RESERVE_BYTES = 256 * MEGABYTE;
/** Bytes written between syncs and free-space checks. Syncing a whole backup in one call would stall the WAL's syncs. */
export const SYNC_INTERVAL_BYTES = 8 * MEGABYTE;
/** How long a stopping master waits for a running backup to remove its files. The next start removes any that remain. */
export const STOP_TIMEOUT_MS = 500;
/** A backup is hashed in pieces of this size. */
export const READ_BYTES = 1024 * 1024;
