import { DEFAULT_BACKUPS, type MasterArguments } from "../../cluster/settings/index.ts";
import type { Host } from "../../lib/host/index.ts";
import type { MemberApi, StoreMember } from "../../store/etcd/member/index.ts";
import { BackupScheduler } from "../backups/index.ts";
import type { Metrics } from "./metrics.ts";
import type { LaunchMode } from "./start/launch-mode.ts";

interface BackupDependencies {
  readonly member: StoreMember;
  readonly api: MemberApi;
  readonly metrics: Metrics;
  readonly host: Host;
}

/**
 * Creates the scheduler of a master's automatic store backups, which does nothing until it is started. Returns
 * undefined if backups are disabled. They are enabled by default only for masters that run as a service.
 */
export function createBackupScheduler(
  { cluster, name, start: launchMode }: Pick<MasterArguments, "cluster" | "name"> & { readonly start: LaunchMode },
  { member, api, metrics, host }: BackupDependencies,
): BackupScheduler | undefined {
  const settings = cluster.backups ?? (launchMode.kind === "service" ? DEFAULT_BACKUPS : undefined);
  if (launchMode.clusterDir === undefined || settings?.enabled !== true) return undefined;
  const source = { snapshot: () => api.snapshot({ user: "root" }), suspectDataReason: () => findDataProblem(member) };
  const scheduler = new BackupScheduler({ dataDir: launchMode.clusterDir, name, specAtStartup: cluster, settings, source, host });
  metrics.backups = () => scheduler.status;
  return scheduler;
}

/** Returns why the member's data should not be backed up now, or undefined if it is safe to back up. */
function findDataProblem(member: StoreMember): string | undefined {
  const isDataIncomplete = member.repairing !== undefined || !member.hasState || member.state.appliedIndex === 0;
  if (isDataIncomplete) return "it is still receiving its data from the other members";
  // As in etcd, a CORRUPT alarm for member ID 0 applies to all members: no majority agrees on the data's hash.
  const hasCorruptAlarm = member.mvcc
    .alarms()
    .some(({ alarm, memberId }) => alarm === "corrupt" && (memberId === member.id || memberId === 0n));
  // At this point, `outOfService` is set only if the member has found by itself that its data differs from its peers'.
  return hasCorruptAlarm || member.outOfService !== undefined ? "its data differs from the others'" : undefined;
}
