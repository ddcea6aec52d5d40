import type { BackupSettings } from "../../cluster/settings/index.ts";
import { BackupFailed, DISK_SPACE_FIX } from "./failure.ts";
import { FIRST_BACKUP_DELAY_MS, MEGABYTE, RESERVE_BYTES } from "./limits.ts";

// These pure functions hold the policy for a master's store backups: when the next one is due, whether it fits on the
// disk, and which old ones to delete.

export type BackupReason = "scheduled" | "upgrade" | "recovery";

export interface Backup {
  readonly path: string;
  /** The name of the master that saved the backup. */
  readonly name: string;
  /** When the backup was started. */
  readonly time: Date;
  readonly reason: BackupReason;
  /** The Trimast version that saved the backup. */
  readonly release: string;
}
export interface SizedBackup extends Backup {
  readonly bytes: number;
}
export interface Disk {
  readonly totalBytes: number;
  readonly freeBytes: number;
}

export interface Schedule {
  /** Newest first. */
  readonly backups: readonly Backup[];
  /** The Trimast version that is running now. */
  readonly release: string;
  readonly intervalMs: number;
  /** When the master started, in wall-clock time like `nowMs`. */
  readonly startedMs: number;
  readonly nowMs: number;
}
export interface NextBackup {
  readonly reason: BackupReason;
  readonly atMs: number;
}

/** Returns the newest backup, ignoring any whose time is in the future because the clock was set back. */
export const findLatestBackup = <B extends Backup>(backups: readonly B[], nowMs: number): B | undefined =>
  backups.find(({ time }) => time.getTime() <= nowMs);

/** A backup is due immediately after an upgrade, and otherwise one interval after the last one. */
export function planNextBackup({ backups, release, intervalMs, startedMs, nowMs }: Schedule): NextBackup {
  const last = findLatestBackup(backups, nowMs);
  if (last !== undefined && last.release !== release) return { reason: "upgrade", atMs: startedMs };
  const earliestMs = startedMs + Math.min(FIRST_BACKUP_DELAY_MS, intervalMs);
  return { reason: "scheduled", atMs: last === undefined ? earliestMs : Math.max(earliestMs, last.time.getTime() + intervalMs) };
}

const allowedBytes = ({ totalBytes }: Disk, { diskPercent }: Pick<BackupSettings, "diskPercent">): number =>
  (totalBytes * diskPercent) / 100;
const formatMegabytes = (bytes: number): string => `${Math.ceil(bytes / MEGABYTE)} MB`;

export interface DiskSpaceRequest {
  readonly folder: string;
  readonly disk: Disk;
  readonly reason: BackupReason;
  readonly bytes: number;
  /** The part of `bytes` that is already on disk. */
  readonly writtenBytes: number;
  readonly diskPercent: number;
}

/** Returns an error if the backup exceeds its share of the disk, or would leave too little space free. */
export function checkDiskSpace(request: DiskSpaceRequest): BackupFailed | undefined {
  const { folder, disk, reason, bytes, writtenBytes, diskPercent } = request;
  if (reason !== "recovery" && bytes > allowedBytes(disk, request))
    return new BackupFailed(
      `a backup of ${formatMegabytes(bytes)} is more than ${diskPercent}% of the disk of ${folder}`,
      "raise spec.backups.diskPercent, or set spec.backups.folder to a larger disk",
    );
  // The member must still be able to receive a snapshot from the leader, which is about as large as the backup.
  const reserve = RESERVE_BYTES + bytes;
  if (disk.freeBytes - (bytes - writtenBytes) >= reserve) return undefined;
  return new BackupFailed(
    `a backup of ${formatMegabytes(bytes)} would leave less than ${formatMegabytes(reserve)} free on the disk of ${folder}`,
    DISK_SPACE_FIX,
  );
}

export interface Retention extends Pick<BackupSettings, "keep" | "diskPercent"> {
  /** The backups of one master, newest first. */
  readonly backups: readonly SizedBackup[];
  /** The backup that was just verified. */
  readonly saved: Backup;
  readonly disk: Disk;
}

/**
 * Selects the backups to delete. A backup taken by `trimast recover` may hold the only copy of some writes, so it is
 * always kept and does not count toward the limits.
 */
export function selectExpired(retention: Retention): readonly SizedBackup[] {
  const { backups, saved, keep, disk } = retention;
  if (saved.reason === "recovery") return [];
  const candidates = backups.filter(({ reason }) => reason !== "recovery");

  // `keep` limits the number of backups for each reason, and `diskPercent` limits their total size.
  const expired: SizedBackup[] = [];
  const countByReason = new Map<BackupReason, number>();
  let totalBytes = 0;
  for (const backup of mostValuableFirst(candidates, saved)) {
    const count = (countByReason.get(backup.reason) ?? 0) + 1;
    countByReason.set(backup.reason, count);
    if (count > keep) {
      expired.push(backup);
      continue;
    }
    totalBytes += backup.bytes;
    if (totalBytes > allowedBytes(disk, retention) && backup.path !== saved.path) expired.push(backup);
  }
  return expired;
}

/** The backup that was just saved comes first, then the older ones, and last those that are dated in the future. */
function mostValuableFirst(backups: readonly SizedBackup[], saved: Backup): readonly SizedBackup[] {
  const rank = ({ path, time }: Backup): number => {
    if (path === saved.path) return 0;
    return time <= saved.time ? 1 : 2;
  };
  return backups.toSorted((a, b) => rank(a) - rank(b));
}
