import { detectClusterKind } from "../directory/index.js";
import { advise } from "../settings/index.js";
import { LAG_ENTRIES_MAX, SLOW_SYNC_MS } from "./limits.js";
import type { ClusterProblem, ClusterView, MemberView } from "./view.js";

/**
 * Returns the store problems of one member for `trimast status` to print, each with its fix: alarms, corruption, an
 * ongoing repair, a slow disk, or replication lag. `isDiskFull` means that the data directory's disk is full.
 */
export function findStoreProblems(
  member: MemberView,
  { view, isDiskFull }: { readonly view: ClusterView; readonly isDiskFull: boolean },
): readonly ClusterProblem[] {
  const { name, status } = member;
  if (status === undefined) return [];
  const noSpaceFix = isDiskFull
    ? "clears when disk space is freed"
    : "raise spec.store.quota, or etcdctl compact REVISION and etcdctl defrag; then etcdctl alarm disarm";
  const alarms = status.alarms.map((alarm) => ({
    what: `alarm ${alarm}`,
    fix: alarm.endsWith(":corrupt") ? "trimast verify" : noSpaceFix,
  }));
  if (status.outOfService === "corrupt")
    return [{ what: `${name} is out of service: its data differs from the others'`, fix: "trimast verify" }, ...alarms];
  if (status.repairing === undefined) return [...findDiskProblems(member), ...findHealthProblems(member, view), ...alarms];
  // `repairing` is "state" if the member lost its applied state, and otherwise means that it lost WAL entries.
  const what =
    status.repairing === "state"
      ? `${name} has no state, and serves no client until it has one from the others`
      : `${name} may have lost entries that it acknowledged, and is fetching them from the others`;
  return [{ what, fix: repairAdvice(view) }, ...alarms];
}

/** Returns the number of entries that are committed somewhere but not applied at this member, or undefined if it did not respond. */
export const replicationLag = ({ status }: MemberView, { members }: Pick<ClusterView, "members">): number | undefined =>
  status && Math.max(0, ...members.map((m) => (m.status?.commitIndex ?? 0) - status.appliedIndex));

/** `sickness` is the reason why a member reports itself as unhealthy. An injected disk fault (`ownFaults`) is reported separately. */
function findDiskProblems({ name, status }: MemberView): readonly ClusterProblem[] {
  const { syncMs = 0, sickness, ownFaults } = status ?? {};
  const fix = "check that disk, and what else writes to it";
  if (ownFaults?.disk !== undefined) return [];
  if (sickness === "diskStalled") return [{ what: `the disk of ${name} does not answer: a sync has waited for ${syncMs} ms`, fix }];
  return syncMs > SLOW_SYNC_MS ? [{ what: `the disk of ${name} is slow: a sync takes ${syncMs} ms`, fix }] : [];
}

/**
 * A member reports itself as unhealthy (`sickness`) if it has had no leader, or a read has been pending, for two
 * election timeouts.
 */
function findHealthProblems(member: MemberView, view: ClusterView): readonly ClusterProblem[] {
  const { name, status } = member;
  const lag = replicationLag(member, view) ?? 0;
  const lagNote = lag > 0 ? `, and lags by ${lag} ${lag === 1 ? "entry" : "entries"}` : "";
  const fix = "it recovers by itself when its links and its disk work";
  // If there is no leader at all, that is reported once for the whole cluster.
  if (view.quorum.leader === null) return [];
  if (status?.sickness === "noLeader") return [{ what: `${name} is sick: it has no contact with a leader${lagNote}`, fix }];
  if (status?.sickness === "behind") return [{ what: `${name} is sick: its reads time out${lagNote}`, fix }];
  return lag > LAG_ENTRIES_MAX ? [{ what: `${name} lags by ${lag} entries`, fix }] : [];
}

/** `advise(problem, kind)` returns the command that suits the way in which the cluster was started. */
function repairAdvice({ quorum, members, dataDir }: ClusterView): string {
  if (quorum.leader !== null) return "none needed";
  if (members.some((m) => m.status?.deadlock !== undefined)) return "clears when a leader is elected";
  const kind = detectClusterKind(dataDir);
  if (members.some((m) => m.state === "down")) return advise("mastersDown", kind);
  const stopClusterAdvice = advise("running", kind);
  return `if no leader is elected: ${stopClusterAdvice}, then trimast verify`;
}
