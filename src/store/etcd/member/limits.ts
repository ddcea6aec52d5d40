import { check } from "../../../lib/base/index.ts";
import { FRAME_BYTES_MAX, SNAPSHOT_CHUNK_BYTES } from "../peer/index.ts";

/** Raft's tick on the host's side. */
export const TICK_MS = 5;
/** No timer is armed for less: a deadline missed by a rounding error would be armed for nothing, over and over. */
export const TIMER_MS_MIN = 1;
/** How often an idle leader sends heartbeats: twice etcd's default of 100 ms, because heartbeats are most of what an idle cluster costs
 *  and a dead leader is noticed by its closed connection. `trimast etcd` keeps etcd's. */
export const HEARTBEAT_MS = 200;
/** etcd's default of --election-timeout. */
export const ELECTION_MS = 1_000;
/** Campaign delay after the leader's connection closed: rank times this, plus the jitter. */
export const STAGGER_MS = 15;
export const JITTER_MS = 10;
/** A candidate without an answer while no leader is known. */
export const LEADERLESS_RETRY_MS = 50;
/** If a turn is later than this, the process has stalled. */
export const TURN_LATE_MS = 50;
/** With early suspicion, a heartbeat may be late by this multiple of the worst recent lateness, and by at least this margin. */
export const LATENESS_FACTOR = 6;
export const SUSPICION_MARGIN_MS_MIN = 125;
/** A recorded lateness counts half after this time. */
export const LATENESS_HALF_LIFE_MS = 10_000;

/** Largest client request. etcd --max-request-bytes. */
export const REQUEST_BYTES_MAX = 1_572_864;
/** Limit for forwarded proposals. A follower's limit may be above the leader's, so this is the highest value that the setting allows. */
export const PROPOSAL_BYTES_MAX = 64 * 1024 * 1024;
/** etcd --max-txn-ops. */
export const TXN_OPS_MAX = 128;
/** Requests that wait for their turn in the log; more are refused with "too many requests". */
export const PROPOSALS_WAITING_MAX = 20_000;
/** Bytes of requests proposed in one loop turn; the rest wait for the next. */
export const PROPOSAL_BATCH_BYTES = 4 * 1024 * 1024;
export const PROPOSAL_BATCH_ENTRIES = 4_096;
/** Queue length that triggers an immediate flush, so that leader and followers work in parallel instead of alternating. */
export const PROPOSALS_BEFORE_TURN = 64;
/** How often pending requests are checked for expired deadlines, and the member's health is checked. */
export const SWEEP_MS = 250;
/** Delay before a read round is retried while there is no known leader or the leader has just changed. */
export const READ_REFUSED_RETRY_MS = 10;
/** Reads wait at most this long for the round in flight before starting their own. Otherwise they would take two round trips on a slow link. */
export const READ_OVERLAP_MS = 50;
export const READS_WAITING_MAX = 50_000;
/** Reads with deadlines this close together wait, and time out, together. */
export const SHARED_DEADLINE_MS = 10;
/** Requests whose token names an index that is not applied here yet. Any client can forge such a token: beyond these it is rejected at once. */
export const TOKENS_WAITING_MAX = 1_000;

/** Log writes that take longer than this are reported, as in etcd. */
export const SLOW_SYNC_MS = 1_000;

/** Applied writes go to disk as one batch after this, or when so many bytes wait. A start reads what is younger from the log: at most these
 *  bytes, and a checkpoint costs an idle member more than its writes do. */
export const CHECKPOINT_MS = 2_000;
export const CHECKPOINT_BYTES = 4 * 1024 * 1024;
/** Size limit of the entries that stay in memory after a checkpoint, for followers that are a little late. `keepEntries` limits their number. */
export const KEEP_BYTES = 8 * 1024 * 1024;
/** For a follower that is away or slow a leader keeps more, up to this share of the store's size. Ours: a restart of a master lasts less. */
export const HELD_SHARE = 1 / 8;
/** For one that gets a snapshot and then catches up: this share, and these bytes at least. etcd keeps all while it sends one. */
export const HELD_AFTER_SNAPSHOT_SHARE = 1 / 2;
export const HELD_AFTER_SNAPSHOT_BYTES_MIN = 128 * 1024 * 1024;

/** Free disk below this raises NOSPACE while there is still room to compact and delete. */
export const FREE_DISK_BYTES_MIN = 64 * 1024 * 1024;
/** With so much the alarm ends: more than that, so that the two do not alternate. */
export const FREE_DISK_BYTES_ENOUGH = 96 * 1024 * 1024;
export const FREE_DISK_CHECK_MS = 5_000;

/** An embedded store's history may fill this share of the room that its live data leaves in the quota. */
export const HISTORY_ROOM_SHARE = 3 / 4;
/** It may always fill this share of the quota, so that a nearly full store does not compact at every write. */
export const HISTORY_QUOTA_SHARE_MIN = 1 / 64;
/** In memory, the history is no larger than the live data, or than this. */
export const MEMORY_HISTORY_BYTES_MIN = 32 * 1024 * 1024;
/** A backend in memory needs this many bytes for each record's name, buffer and map entries. */
export const MEMORY_RECORD_BYTES = 384;

/** Between a member's learning that it was removed and its stop. etcd: 1 s. */
export const REMOVED_STOP_MS = 1_000;
/** etcd: 4 s. */
export const CLUSTER_VERSION_CHECK_MS = 4_000;

/** Interval at which a data comparison polls a lagging member. */
export const HASH_ASK_MS = 100;

/** Members compare their counters and newest records this often, and hash at most this much for it. */
export const SPOT_CHECK_MS = 5_000;
export const SPOT_CHECK_REVISIONS = 256;
export const SPOT_CHECK_BYTES = 512 * 1024;
/** Consecutive rounds with a mismatch and no majority before the alarm is raised for all members. An absent member may return and break the tie. */
export const SPOT_CHECK_UNDECIDED_MAX = 3;
/** How often a member checks whether its repair is complete. */
export const REPAIR_CHECK_MS = 500;

/** Interval of peer round-trip probes. Alerts use a window of five minutes. */
export const ROUND_TRIP_EVERY_MS = 10_000;
export const ROUND_TRIPS_KEPT = 6;

/** Records looked at in one turn before others get theirs. */
export const CATCH_UP_RECORDS = 2_000;
export const COMPACT_RECORDS = 1_000;
export const COMPACT_PAUSE_MS = 10;
export const HASH_RECORDS = 5_000;

/** After this many health checks with slow reads, a leader looks for a member that is closer to a majority by NEARER_FACTOR. */
export const SLOW_CHECKS_MIN = 2;
export const ROUND_TRIP_SPEEDUP_MIN = 1.5;
/** Election timeouts between two searches for a closer member. */
export const SEARCH_INTERVAL_ELECTION_TIMEOUTS = 5;

/** These are the snapshot bytes that may be unacknowledged on any link, and the slowest link on which a large value is still waited for. */
export const SNAPSHOT_WINDOW_BYTES_MIN = 32 * 1024;
export const SNAPSHOT_BYTES_PER_MS_MIN = 50;
/** Maximum number of times that lost chunks are resent without any progress. */
export const SNAPSHOT_RESENDS_MAX = 2;
/** A live receiver may need this long for one chunk, because it acknowledges the last one only after installing the snapshot. */
export const SNAPSHOT_CHUNK_MS_MAX = 600_000;
/** The leader's backoff after a snapshot was refused. It is short, because a receiver that is not ready refuses the first chunk. */
export const SNAPSHOT_BACKOFF = { initialDelayMs: 500, maxDelayMs: 5_000, resetAfterMs: 60_000 };
/** A member's backoff after it failed to write a snapshot or found its state damaged. Each attempt may transfer the whole store. */
export const REPAIR_BACKOFF = { initialDelayMs: 1_000, maxDelayMs: 120_000, resetAfterMs: 1_800_000 };

/** How often expired leases are revoked, and how many at a time. etcd uses 500 ms and 16. */
export const LEASE_SCAN_MS = 500;
export const LEASE_REVOKES_AT_ONCE = 1_000;
export const LEASE_CHECKPOINT_MS = 300_000;
export const LEASE_TTL_MAX_SECONDS = 9_000_000_000;
/** ceil(1.5 x election timeout): a lease must outlive an election. */
export const LEASE_TTL_MIN_SECONDS = Math.ceil((1.5 * ELECTION_MS) / 1_000);

/** A learner may vote when it has this much of the leader's log. */
export const LEARNER_READY_RATIO = 0.9;

/** The largest blob of a snapshot stream. etcd sends 32 KiB at a time, which costs both sides more. */
export const SNAPSHOT_BLOB_BYTES = 256 * 1024;

/** Limits that the simulator scales, so that rare events happen within its short runs. */
export interface Tuning {
  readonly checkpointMs: number;
  readonly leaseCheckpointMs: number;
  readonly spotCheckMs: number;
  readonly compactRecords: number;
  readonly snapshotChunkBytes: number;
}
export const TUNING: Tuning = {
  checkpointMs: CHECKPOINT_MS,
  leaseCheckpointMs: LEASE_CHECKPOINT_MS,
  spotCheckMs: SPOT_CHECK_MS,
  compactRecords: COMPACT_RECORDS,
  snapshotChunkBytes: SNAPSHOT_CHUNK_BYTES,
};

check(HEARTBEAT_MS * 5 <= ELECTION_MS, "one lost heartbeat must not start an election");
check(PROPOSAL_BYTES_MAX + 3 * PROPOSAL_BATCH_BYTES <= FRAME_BYTES_MAX, "an entry that no frame can carry would block the log for good");
check(STAGGER_MS > JITTER_MS, "a later rank must not overtake an earlier one by jitter");
check(CHECKPOINT_BYTES < KEEP_BYTES, "a follower slightly behind must catch up from the log, not from a snapshot");
/** A leader whose disk has stalled for this many election timeouts hands over even to a member whose disk is slow. */
export const DISK_STALL_ELECTION_TIMEOUTS_MAX = 4;
