import type { MemberView } from "./view.js";

/** Reports a backup of this master that failed or is overdue, with its fix. */
export function backupFaults({ name, status }: MemberView): readonly { readonly what: string; readonly fix: string }[] {
  const { failure, isOverdue, doubt } = status?.backups ?? {};
  if (failure !== undefined) return [{ what: `the backup of ${name} failed: ${failure.why}`, fix: failure.fix }];
  if (!isOverdue) return [];
  return doubt === undefined
    ? [{ what: `the backup of ${name} is overdue`, fix: "check that the disk of its backup folder responds" }]
    : [{ what: `the backup of ${name} is overdue: ${doubt}`, fix: "it is saved by itself when the data is repaired" }];
}
