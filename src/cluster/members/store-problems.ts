import { detectClusterKind } from "../directory/index.ts";
import { advise } from "../settings/index.ts";
import { LAG_ENTRIES_MAX, SLOW_SYNC_MS } from "./limits.ts";
import type { ClusterProblem, ClusterView, MemberView } from "./view.ts";

// Turns the status that a member of the etcd-compatible store reports into the problems that `trimast status` prints.

/**
 * Returns the problems of one member, each with its fix: alarms, corruption, an ongoing repair, a slow disk, or replication lag.
 * `isDiskFull` means that the data directory's disk is full.
 */
export function findStoreProblems(
  member: MemberView,
  { view, isDiskFull }: { readonly view: ClusterView; readonly isDiskFull: boolean },
): readonly ClusterProblem[] {
  const { name, status } = member;
  if (status === undefined) return [];
  const noSpaceFix = isDiskFull
    ? "clears when disk space is freed"
    : "raise spec.store.quota, or trimast etcdctl compact REVISION and trimast etcdctl defrag; then trimast etcdctl alarm disarm";
  const alarms = status.alarms.map((alarm) => ({
    what: `alarm ${alarm}`,
    fix: alarm.endsWith(":corrupt") ? "trimast verify" : noSpaceFix,
  }));
  if (status.outOfService === "corrupt")
    return [{ what: `${name} is out of service: its data differs from the others'`, fix: "trimast verify" }, ...alarms];
  if (status.lackOfRoom !== undefined)
    return [{ what: `${name} cannot catch up: ${status.lackOfRoom}`, fix: "clears when disk space is freed" }, ...alarms];
  if (status.repairing === undefined) return [...findDiskProblems(member), ...findHealthProblems(member, view), ...alarms];

  const hasLostDatabase = status.repairing === "state";
  const what = hasLostDatabase
    ? `${name} has no state, and serves no clients until it has received a snapshot from another member`
    : `${name} may have lost entries that it acknowledged, and is fetching them from the others`;
  return [{ what, fix: repairAdvice(view) }, ...alarms];
}

/** Returns the number of entries that are committed somewhere but not applied at this member, or undefined if it did not respond. */
export const replicationLag = ({ status }: MemberView, { members }: Pick<ClusterView, "members">): number | undefined =>
  status && Math.max(0, ...members.map((m) => (m.status?.commitIndex ?? 0) - status.appliedIndex));

/** Reports a disk that has stalled or syncs slowly. */
function findDiskProblems({ name, status }: MemberView): readonly ClusterProblem[] {
  const { syncMs = 0, sickness, ownFaults } = status ?? {};
  const fix = "check that disk, and whether other programs are writing to it";
  // A fault that was injected for testing is reported separately.
  const hasInjectedFault = ownFaults?.disk !== undefined;
  if (hasInjectedFault) return [];
  if (sickness === "diskStalled") return [{ what: `the disk of ${name} does not answer: a sync has waited for ${syncMs} ms`, fix }];
  return syncMs > SLOW_SYNC_MS ? [{ what: `the disk of ${name} is slow: a sync takes ${syncMs} ms`, fix }] : [];
}

/** Reports a member that has lost contact with the leader or lags behind it. */
function findHealthProblems(member: MemberView, view: ClusterView): readonly ClusterProblem[] {
  const { name, status } = member;
  const lag = replicationLag(member, view) ?? 0;
  const uncommitted = (status?.raftIndex ?? 0) - (status?.commitIndex ?? 0);
  const entries = (count: number, kind = ""): string => `${count} ${kind}${count === 1 ? "entry" : "entries"}`;
  // A former leader may have the longest log and still lack what the cluster has committed, so both numbers are given.
  const lagNote = `${uncommitted > 0 ? `, has ${entries(uncommitted, "uncommitted ")}` : ""}${lag > 0 ? `, and has not applied ${entries(lag, "committed ")}` : ""}`;
  const fix = "it recovers automatically once its disk and its connections to the other members work";
  // If there is no leader at all, that is reported once for the whole cluster.
  if (view.quorum.leader === null) return [];
  if (status?.sickness === "noLeader") return [{ what: `${name} is sick: it has no contact with a leader${lagNote}`, fix }];
  if (status?.sickness === "behind") return [{ what: `${name} is sick: its reads time out${lagNote}`, fix }];
  if (status?.sickness === "repairing") return [{ what: `${name} has its data again, and is catching up`, fix: "none needed" }];
  return lag > LAG_ENTRIES_MAX ? [{ what: `${name} lags by ${lag} entries`, fix }] : [];
}

/** Returns the fix for a member that is fetching lost data. The repair needs a leader, and then completes automatically. */
function repairAdvice({ quorum, members, dataDir }: ClusterView): string {
  if (quorum.leader !== null) return "none needed";
  // A deadlocked election is reported as a separate problem, with its own fix.
  if (members.some((m) => m.status?.deadlock !== undefined)) return "clears when a leader is elected";

  const clusterKind = detectClusterKind(dataDir);
  if (members.some((m) => m.state === "down")) return advise("mastersDown", clusterKind);
  return `if no leader is elected: ${advise("needsStop", clusterKind)}, then trimast verify`;
}
