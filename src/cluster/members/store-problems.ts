import { detectClusterKind } from "../directory/index.js";
import { advise } from "../settings/index.js";
import { LAG_ENTRIES_MAX, SLOW_SYNC_MS } from "./limits.js";
import type { ClusterProblem, ClusterView, MemberView } from "./view.js";

// Turns the status that a member of the etcd-compatible store reports into the problems that `trimast status` prints. A member is
// "sick" if it considers itself unhealthy. It then gives the reason in `status.sickness`.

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
    : "raise spec.store.quota, or etcdctl compact REVISION and etcdctl defrag; then etcdctl alarm disarm";
  const alarms = status.alarms.map((alarm) => ({
    what: `alarm ${alarm}`,
    fix: alarm.endsWith(":corrupt") ? "trimast verify" : noSpaceFix,
  }));
  if (status.outOfService === "corrupt")
    return [{ what: `${name} is out of service: its data differs from the others'`, fix: "trimast verify" }, ...alarms];
  if (status.repairing === undefined) return [...findDiskProblems(member), ...findHealthProblems(member, view), ...alarms];
  // The member is fetching lost data from its peers. `repairing` is "state" if it lost its database (the applied state), and "log" if
  // it lost WAL entries.
  const what =
    status.repairing === "state"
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
  // `ownFaults` lists the faults that were injected into this member for testing. Those are reported separately.
  if (ownFaults?.disk !== undefined) return [];
  if (sickness === "diskStalled") return [{ what: `the disk of ${name} does not answer: a sync has waited for ${syncMs} ms`, fix }];
  return syncMs > SLOW_SYNC_MS ? [{ what: `the disk of ${name} is slow: a sync takes ${syncMs} ms`, fix }] : [];
}

/**
 * Reports a member that is sick or lags. Its `sickness` is "noLeader" if it has not heard from a leader for two election timeouts, and
 * "behind" if a linearizable read has been pending for that long.
 */
function findHealthProblems(member: MemberView, view: ClusterView): readonly ClusterProblem[] {
  const { name, status } = member;
  const lag = replicationLag(member, view) ?? 0;
  const lagNote = lag > 0 ? `, and lags by ${lag} ${lag === 1 ? "entry" : "entries"}` : "";
  const fix = "it recovers automatically once its disk and its connections to the other members work";
  // If there is no leader at all, that is reported once for the whole cluster.
  if (view.quorum.leader === null) return [];
  if (status?.sickness === "noLeader") return [{ what: `${name} is sick: it has no contact with a leader${lagNote}`, fix }];
  if (status?.sickness === "behind") return [{ what: `${name} is sick: its reads time out${lagNote}`, fix }];
  return lag > LAG_ENTRIES_MAX ? [{ what: `${name} lags by ${lag} entries`, fix }] : [];
}

/** Returns the fix for a member that is fetching lost data. The repair needs a leader, and then completes automatically. */
function repairAdvice({ quorum, members, dataDir }: ClusterView): string {
  if (quorum.leader !== null) return "none needed";
  // `deadlock` is set if a member knows why no leader can be elected. That is reported as a separate problem, with its own fix.
  if (members.some((m) => m.status?.deadlock !== undefined)) return "clears when a leader is elected";
  // The commands depend on how the cluster was started (`kind`). `advise` returns the one that resolves the named situation: it starts
  // the members for "mastersDown", and stops the cluster for "running".
  const kind = detectClusterKind(dataDir);
  if (members.some((m) => m.state === "down")) return advise("mastersDown", kind);
  const stopClusterAdvice = advise("running", kind);
  return `if no leader is elected: ${stopClusterAdvice}, then trimast verify`;
}
