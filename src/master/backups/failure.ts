import { classifyWriteFailure } from "../../lib/host/folders/index.ts";

/** Thrown if a backup could not be saved, or an expired one could not be deleted. */
export class BackupFailed extends Error {
  override readonly name = "BackupFailed";
  /** Advice on what the operator can do about the failure. */
  readonly fix: string;
  constructor(why: string, fix: string, options?: ErrorOptions) {
    super(why, options);
    this.fix = fix;
  }
}

export const DISK_SPACE_FIX = "free some space there, or set spec.backups.folder to another disk";

export function toBackupFailed(error: unknown): BackupFailed {
  if (error instanceof BackupFailed) return error;
  const isDiskFull = classifyWriteFailure(error) === "noRoom";
  const fix = isDiskFull ? DISK_SPACE_FIX : "check that folder and its disk, or set spec.backups.folder to another one";
  return new BackupFailed(error instanceof Error ? error.message : String(error), fix, { cause: error });
}
