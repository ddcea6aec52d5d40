import { check } from "../../../lib/base/index.js";
import { FRAME_BYTES_MAX, SNAPSHOT_CHUNK_BYTES } from "../peer/index.js";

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
/** A turn that is later than this follows a standstill of the process. */
export const TURN_LATE_MS = 50;

/** Largest client request. etcd --max-request-bytes. */
export const REQUEST_BYTES_MAX = 1_572_864;
/** What a leader appends for others, whose limit may be above its own: the most that the setting allows. */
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
/** How often waiting requests are looked through for passed deadlines, and the member's health is checked. */
export const SWEEP_MS = 250;
/** Until a read round is asked for again while no leader is known or it just changed. */
export const READ_REFUSED_RETRY_MS = 10;
/** Reads wait at most so long for the round in flight before their own leaves: over a slow link they would take two round trips. */
export const READ_OVERLAP_MS = 50;
export const READS_WAITING_MAX = 50_000;
/** Reads with deadlines this close together wait, and time out, together. */
export const SHARED_DEADLINE_MS = 10;
/** Requests whose token names an index that is not applied here yet. Any client can forge such a token: beyond these it is rejected at once. */
export const TOKENS_WAITING_MAX = 1_000;

/** A write of the log that takes longer is logged. As etcd. */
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

/** Between a member's learning that it was removed and its stop. etcd: 1 s. */
export const REMOVED_STOP_MS = 1_000;
/** etcd: 4 s. */
export const CLUSTER_VERSION_CHECK_MS = 4_000;

/** Comparing members' data: between two questions to a member that is behind. */
export const HASH_ASK_MS = 100;

/** Members compare their counters and newest records this often, and hash at most this much for it. */
export const SPOT_CHECK_MS = 5_000;
export const SPOT_CHECK_REVISIONS = 256;
export const SPOT_CHECK_BYTES = 512 * 1024;
/** Rounds in a row with a difference and no majority, before the alarm is raised for all: the member that is away may come back and decide. */
export const SPOT_CHECK_UNDECIDED_MAX = 3;
/** How often a member looks whether its repair is complete. */
export const REPAIR_CHECK_MS = 500;

/** Interval of peer round-trip probes. Alerts use a window of five minutes. */
export const ROUND_TRIP_EVERY_MS = 10_000;
export const ROUND_TRIPS_KEPT = 6;

/** Records looked at in one turn before others get theirs. */
export const CATCH_UP_RECORDS = 2_000;
export const COMPACT_RECORDS = 1_000;
export const COMPACT_PAUSE_MS = 10;
export const HASH_RECORDS = 5_000;

/** A leader whose reads are slow in so many checks of its health asks whether another member is nearer to a majority, by this factor. */
export const SLOW_CHECKS_MIN = 2;
export const NEARER_FACTOR = 1.5;
/** Election timeouts until it asks again. */
export const NEARER_SEARCH_ELECTIONS = 5;

/** Snapshots: bytes that any link may carry ahead of the answer, and the slowest link on which a large value is still waited for. */
export const SNAPSHOT_WINDOW_BYTES_MIN = 32 * 1024;
export const SNAPSHOT_BYTES_PER_MS_MIN = 50;
/** Lost chunks are sent again so often without any progress. */
export const SNAPSHOT_RESENDS_MAX = 2;
/** A receiver that lives may need this long for one chunk: the last one is answered when the snapshot is installed. */
export const SNAPSHOT_CHUNK_MS_MAX = 600_000;
/** A leader's pause after a snapshot was refused. Short, because a receiver that is not ready refuses the first chunk. */
export const SNAPSHOT_BACKOFF = { firstMs: 500, msMax: 5_000, forgetMs: 60_000 };
/** A member's pause after a snapshot that it could not write, or a state that it found damaged. Each try may cost the whole store. */
export const REPAIR_BACKOFF = { firstMs: 1_000, msMax: 120_000, forgetMs: 1_800_000 };

/** Lease expiry: how often, and how many at once. etcd: 500 ms, 16. */
export const LEASE_SCAN_MS = 500;
export const LEASE_REVOKES_AT_ONCE = 1_000;
export const LEASE_CHECKPOINT_MS = 300_000;
export const LEASE_TTL_MAX_SECONDS = 9_000_000_000;
/** ceil(1.5 x election timeout): a lease must outlive an election. */
export const LEASE_TTL_MIN_SECONDS = Math.ceil((1.5 * ELECTION_MS) / 1_000);

/** A learner may vote when it has this much of the leader's log. */
export const LEARNER_READY_RATIO = 0.9;

/** One message of a snapshot stream. As etcd. */
export const SNAPSHOT_BLOB_BYTES = 32 * 1024;

/** What the simulator scales, so that rare things happen within its short runs. */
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
