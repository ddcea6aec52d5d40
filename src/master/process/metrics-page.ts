import { readdirSync, readFileSync } from "node:fs";
import type { BackupStatus } from "../../cluster/control/index.ts";
import { Histogram, hexId, type Labels, type MetricType, sampleLine } from "../../lib/base/index.ts";
import { activeResources } from "../../lib/host/process/index.ts";
import { CLUSTER_VERSION, ETCD_VERSION, type StoreMember } from "../../store/etcd/member/index.ts";
import type { CallCounts, Metrics } from "./metrics.ts";

/** Names of gRPC's codes as grpc-go's metrics spell them. */
const CODES =
  "OK Canceled Unknown InvalidArgument DeadlineExceeded NotFound AlreadyExists PermissionDenied ResourceExhausted FailedPrecondition Aborted OutOfRange Unimplemented Internal Unavailable DataLoss Unauthenticated".split(
    " ",
  );

interface Sample {
  readonly labels: Labels;
  readonly value: number | Histogram;
}
interface Source {
  readonly member: StoreMember;
  readonly metrics: Metrics;
}
interface Row {
  readonly name: string;
  readonly help: string;
  readonly type: MetricType;
  /** A value without labels, or one for each combination of them. */
  readonly read: (at: Source) => Sample["value"] | readonly Sample[];
}
const counter = (name: string, help: string, read: Row["read"]): Row => ({ name, help, type: "counter", read });
const gauge = (name: string, help: string, read: Row["read"]): Row => ({ name, help, type: "gauge", read });
const histogram = (name: string, help: string, read: Row["read"]): Row => ({ name, help, type: "histogram", read });
const one = (labels: Labels): readonly Sample[] => [{ labels, value: 1 }];
const flag = (is: boolean): number => (is ? 1 : 0);

const SERVER: readonly Row[] = [
  gauge("etcd_server_has_leader", "1 while this member knows a leader.", ({ member }) => flag(member.status.leader !== 0n)),
  gauge("etcd_server_is_leader", "1 while this member leads.", ({ member }) => flag(member.isLeader)),
  gauge("etcd_server_is_learner", "1 while this member has no vote.", ({ member }) => flag(member.isLearner)),
  counter(
    "etcd_server_leader_changes_seen_total",
    "Leaders that this member has seen begin.",
    ({ member }) => member.counters.leaderChanges,
  ),
  gauge("etcd_server_proposals_committed_total", "Highest log index known to be committed.", ({ member }) => member.raft.status().commit),
  gauge("etcd_server_proposals_applied_total", "Highest log index applied.", ({ member }) => member.state.appliedIndex),
  gauge(
    "etcd_server_proposals_pending",
    "Requests that wait for their place in the log or their turn.",
    ({ member }) => member.waiters.size,
  ),
  counter("etcd_server_proposals_failed_total", "Requests that ended without an outcome.", ({ member }) => member.waiters.failed),
  counter("etcd_server_slow_apply_total", "Reads and writes of keys that took more than 100 ms.", ({ metrics }) => metrics.slowRequests),
  counter(
    "etcd_server_heartbeat_send_failures_total",
    "Times that the leader's timers ran more than a heartbeat late.",
    ({ metrics }) => metrics.lateHeartbeats,
  ),
  gauge("trimast_store_sick", "1 while this member cannot serve as the others may.", ({ member }) =>
    flag(member.health.sickness !== undefined),
  ),
  counter("etcd_server_slow_read_indexes_total", "Read rounds that had to be asked again.", ({ member }) => member.reads.slow),
  counter("etcd_server_read_indexes_failed_total", "Linearizable reads that found no leader in time.", ({ member }) => member.reads.failed),
  gauge("etcd_server_quota_backend_bytes", "Size at which writes are refused.", ({ member }) => member.quotaBytes),
  gauge("trimast_store_repairing", "1 while this member gets its state or its log back.", ({ member }) =>
    flag(member.repairing !== undefined),
  ),
  counter("trimast_store_states_lost_total", "Times that the stored state was found damaged.", ({ member }) => member.counters.statesLost),
  gauge("etcd_server_id", "This member's id, as a label.", ({ member }) => one({ server_id: hexId(member.id) })),
  gauge("etcd_server_version", "The etcd release that this server speaks like, as a label.", () => one({ server_version: ETCD_VERSION })),
  gauge("etcd_cluster_version", "What all members speak, as a label.", () => one({ cluster_version: minor(CLUSTER_VERSION) })),
  counter("etcd_server_health_success", "Health questions answered with yes.", ({ metrics }) => metrics.health.success),
  counter("etcd_server_health_failures", "Health questions answered with no.", ({ metrics }) => metrics.health.failures),
  counter("etcd_server_healthchecks_total", "Single health checks by outcome.", ({ metrics }) => checksOf(metrics)),
  gauge("etcd_server_healthcheck", "1 if the health check passed when it last ran.", ({ metrics }) => [...metrics.lastChecks.values()]),
  counter("etcd_server_client_requests_total", "Calls begun, unary and streams.", ({ metrics }) => requestsOf(metrics)),
  counter(
    "etcd_debugging_server_lease_expired_total",
    "Leases that expired while this member led.",
    ({ member }) => member.counters.leasesExpired,
  ),
  gauge("etcd_debugging_server_alarms", "1 for each active alarm.", ({ member }) =>
    member.mvcc.alarms().flatMap((a) => one({ server_id: hexId(a.memberId), alarm_type: a.alarm.toUpperCase() })),
  ),
  gauge("etcd_debugging_auth_revision", "Revision of users and roles.", ({ member }) => member.state.auth.revision),
];

const STORE: readonly Row[] = [
  gauge("etcd_mvcc_db_total_size_in_bytes", "Bytes of the store, history included.", ({ member }) => member.mvcc.sizeBytes()),
  gauge("etcd_mvcc_db_total_size_in_use_in_bytes", "Bytes that a defragmentation would keep.", ({ member }) => member.mvcc.sizeBytes()),
  gauge("etcd_debugging_mvcc_keys_total", "Keys in the store.", ({ member }) => member.mvcc.keyCount()),
  gauge("etcd_debugging_mvcc_current_revision", "The store's revision.", ({ member }) => member.mvcc.revision()),
  gauge("etcd_debugging_mvcc_compact_revision", "Revision of the last compaction.", ({ member }) => member.mvcc.compactRevision()),
  gauge("etcd_debugging_mvcc_watch_stream_total", "Open watch streams.", ({ member }) => member.mvcc.watches.counts().streams),
  gauge("etcd_debugging_mvcc_watcher_total", "Watchers.", ({ member }) => member.mvcc.watches.counts().watchers),
  gauge("etcd_debugging_mvcc_slow_watcher_total", "Watchers behind the present.", ({ member }) => member.mvcc.watches.counts().slow),
  counter("etcd_mvcc_put_total", "Keys written.", ({ member }) => member.mvcc.totals().puts),
  counter("etcd_mvcc_delete_total", "Keys deleted.", ({ member }) => member.mvcc.totals().deletes),
  counter("etcd_mvcc_txn_total", "Transactions.", ({ member }) => member.mvcc.totals().txns),
  counter("etcd_mvcc_range_total", "Reads.", ({ member }) => member.mvcc.totals().ranges),
  counter("etcd_debugging_mvcc_events_total", "Changes of keys.", ({ member }) => member.mvcc.totals().puts + member.mvcc.totals().deletes),
  counter("etcd_debugging_lease_granted_total", "Leases granted.", ({ member }) => member.mvcc.totals().leasesGranted),
  counter(
    "etcd_debugging_lease_revoked_total",
    "Leases revoked, and those that were over.",
    ({ member }) => member.mvcc.totals().leasesRevoked,
  ),
  gauge("trimast_leases", "Leases granted and not over.", ({ member }) => member.mvcc.leases().length),
];

const DISK: readonly Row[] = [
  histogram(
    "etcd_disk_wal_fsync_duration_seconds",
    "From handing a batch to the log until it is durable.",
    ({ metrics }) => metrics.walSync,
  ),
  histogram("etcd_disk_backend_commit_duration_seconds", "Time of a checkpoint of the store.", ({ metrics }) => metrics.backendCommit),
  gauge("trimast_wal_size_bytes", "Bytes of the log on disk.", ({ member }) => member.walBytes()),
  counter("trimast_checkpoints_total", "Checkpoints of the store.", ({ member }) => member.counters.checkpoints),
  counter("trimast_snapshots_sent_total", "Snapshots sent to members that lagged too far.", ({ member }) => member.counters.snapshotsSent),
  counter(
    "trimast_snapshots_installed_total",
    "Snapshots that took the store's place.",
    ({ member }) => member.counters.snapshotsInstalled,
  ),
];

/** Produces no samples for a master that saves no backups. */
const ofBackups =
  (read: (status: BackupStatus) => number): Row["read"] =>
  ({ metrics }) => {
    const status = metrics.backups();
    return status === undefined ? [] : read(status);
  };
const BACKUPS: readonly Row[] = [
  gauge(
    "trimast_backup_last_success_timestamp_seconds",
    "Time of this master's newest backup, in seconds since 1970; 0 without one.",
    ofBackups(({ last }) => (last === undefined ? 0 : Date.parse(last.time) / 1_000)),
  ),
  gauge(
    "trimast_backup_overdue",
    "1 while a backup is overdue.",
    ofBackups(({ isOverdue }) => flag(isOverdue)),
  ),
  counter(
    "trimast_backup_failures_total",
    "Backups that failed.",
    ofBackups(({ failures }) => failures),
  ),
];

const NETWORK: readonly Row[] = [
  gauge("etcd_network_known_peers", "Members by id, including this one.", ({ member }) => [
    { labels: { Local: hexId(member.id), Remote: hexId(member.id) }, value: 1 },
    ...perPeer(member, "Remote", () => 1),
  ]),
  gauge("etcd_network_active_peers", "1 while the link to the member is up.", ({ member }) => perPeer(member, "Remote", (v) => flag(v.up))),
  counter("etcd_network_peer_sent_bytes_total", "Bytes sent to a member.", ({ member }) => perPeer(member, "To", (v) => v.sentBytes)),
  counter("etcd_network_peer_received_bytes_total", "Bytes received from a member.", ({ member }) =>
    perPeer(member, "From", (v) => v.receivedBytes),
  ),
  counter("etcd_network_peer_sent_failures_total", "Frames dropped because the link was full or down.", ({ member }) =>
    perPeer(member, "To", (v) => v.droppedFrames),
  ),
  counter("etcd_network_client_grpc_received_bytes_total", "Bytes from clients.", ({ metrics }) => metrics.traffic().receivedBytes),
  counter("etcd_network_client_grpc_sent_bytes_total", "Bytes to clients.", ({ metrics }) => metrics.traffic().sentBytes),
  counter("grpc_server_started_total", "Calls begun.", ({ metrics }) =>
    [...metrics.calls.values()].map((c) => ({ labels: c.labels, value: c.started })),
  ),
  histogram("grpc_server_handling_seconds", "From a call's begin to its end.", ({ metrics }) =>
    [...metrics.calls.values()].filter((c) => c.handled.length > 0).map((c) => ({ labels: c.labels, value: c.seconds })),
  ),
  histogram("etcd_network_peer_round_trip_time_seconds", "To a member and back.", ({ metrics }) =>
    [...metrics.roundTrips].map(([id, seconds]) => ({ labels: { To: hexId(id) }, value: seconds })),
  ),
  counter("grpc_server_handled_total", "Calls ended, by code.", ({ metrics }) => [...metrics.calls.values()].flatMap(handledOf)),
];

const PROCESS: readonly Row[] = [
  counter("process_cpu_seconds_total", "Processor time used.", () => {
    const { user, system } = process.cpuUsage();
    return (user + system) / 1e6;
  }),
  gauge("process_resident_memory_bytes", "Memory held.", () => process.memoryUsage.rss()),
  gauge("process_start_time_seconds", "Start, in seconds since 1970.", () => Math.round((performance.timeOrigin / 1_000) * 100) / 100),
  gauge("process_open_fds", "Open files and sockets.", () => openFiles()),
  gauge("process_max_fds", "Files and sockets that may be open.", () => maxFiles()),
  gauge("os_fd_used", "Open files and sockets.", () => openFiles()),
  gauge("os_fd_limit", "Files and sockets that may be open.", () => maxFiles()),
  gauge("nodejs_active_resources", "What keeps the store's thread awake, by type: sockets, timers, requests.", () =>
    activeResources().map(([labels, value]) => ({ labels, value })),
  ),
  gauge("nodejs_heap_size_used_bytes", "JavaScript heap in use.", () => process.memoryUsage().heapUsed),
  histogram("loop_lag_ms", "How late timers run, in milliseconds.", ({ metrics }) => metrics.loopLag),
];

export const METRICS: readonly Row[] = [...SERVER, ...STORE, ...DISK, ...BACKUPS, ...NETWORK, ...PROCESS];

/** The page that a scrape gets. */
export function metricsPage(at: Source): string {
  const out: string[] = [];
  for (const { name, help, type, read } of METRICS) {
    const value = read(at);
    const lines = linesOf(name, value);
    if (lines.length > 0) out.push(`# HELP ${name} ${help}`, `# TYPE ${name} ${type}`, ...lines);
  }
  return `${out.join("\n")}\n`;
}
function linesOf(name: string, read: ReturnType<Row["read"]>): readonly string[] {
  const samples = typeof read === "number" || read instanceof Histogram ? [{ labels: {}, value: read }] : read;
  return samples.flatMap(({ labels, value }) =>
    value instanceof Histogram ? value.lines(name, labels) : [sampleLine(name, labels, value)],
  );
}

type PeerView = ReturnType<StoreMember["peers"]["views"]>[number];
const perPeer = (member: StoreMember, label: "Remote" | "To" | "From", value: (view: PeerView) => number): readonly Sample[] =>
  member.peers.views().map((v) => ({
    labels: label === "Remote" ? { Local: hexId(member.id), Remote: hexId(v.id) } : { [label]: hexId(v.id) },
    value: value(v),
  }));
/** Also of codes that did not occur yet: queries compare them with all others. */
const handledOf = (c: CallCounts): readonly Sample[] =>
  CODES.map((code, i) => ({ labels: { grpc_code: code, ...c.labels }, value: c.handled[i] ?? 0 }));
const checksOf = (metrics: Metrics): readonly Sample[] => [...metrics.checks.values()].map((c) => ({ labels: c.labels, value: c.count }));
function requestsOf({ calls }: Metrics): readonly Sample[] {
  const started = { unary: 0, stream: 0 };
  for (const c of calls.values()) started[c.labels["grpc_type"] === "unary" ? "unary" : "stream"] += c.started;
  return Object.entries(started).map(([type, value]) => ({ labels: { type }, value }));
}
const minor = (version: string): string => version.split(".").slice(0, 2).join(".");

/** Linux tells by a folder and a table; elsewhere the lines are left out. */
function openFiles(): number | readonly Sample[] {
  try {
    return readdirSync("/proc/self/fd").length;
  } catch {
    return [];
  }
}
function maxFiles(): number | readonly Sample[] {
  try {
    return Number(/Max open files\s+(\d+)/.exec(readFileSync("/proc/self/limits", "utf8"))?.[1] ?? Number.NaN) || [];
  } catch {
    return [];
  }
}
