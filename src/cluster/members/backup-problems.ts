import type { MemberView } from "./view.ts";

/** Returns a problem for `trimast status` to print if the master's scheduled backup failed or is overdue. */
export function findBackupProblems({ name, status }: MemberView): readonly { readonly what: string; readonly fix: string }[] {
  // A master skips backups while it suspects that its own data is damaged or incomplete, and reports the reason in `doubt`.
  const { failure, isOverdue, doubt: skipReason } = status?.backups ?? {};
  if (failure !== undefined) return [{ what: `the backup of ${name} failed: ${failure.why}`, fix: failure.fix }];
  if (!isOverdue) return [];
  return skipReason === undefined
    ? [{ what: `the backup of ${name} is overdue`, fix: "check that the disk of its backup folder responds" }]
    : [{ what: `the backup of ${name} is overdue: ${skipReason}`, fix: "backups resume automatically once the data is repaired" }];
}
