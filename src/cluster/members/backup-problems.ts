import type { MemberView } from "./view.js";

/** Returns a problem for `trimast status` to print if the master's scheduled backup failed or is overdue. */
export function findBackupProblems({ name, status }: MemberView): readonly { readonly what: string; readonly fix: string }[] {
  // `doubt` is the reason why the master distrusts its own data, and therefore skips backups.
  const { failure, isOverdue, doubt } = status?.backups ?? {};
  if (failure !== undefined) return [{ what: `the backup of ${name} failed: ${failure.why}`, fix: failure.fix }];
  if (!isOverdue) return [];
  return doubt === undefined
    ? [{ what: `the backup of ${name} is overdue`, fix: "check that the disk of its backup folder responds" }]
    : [{ what: `the backup of ${name} is overdue: ${doubt}`, fix: "backups resume automatically once the data is repaired" }];
}
