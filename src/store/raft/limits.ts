import { check } from "../../lib/base/index.ts";
import type { RaftConfig, RaftLimits } from "./types.ts";

/** Defaults; sizes count entries' data only. */
export const DEFAULT_RAFT_LIMITS: RaftLimits = {
  /** etcd's raft message size: 1 MiB at most, one entry at least. */
  appendBytesMax: 1024 * 1024,
  /** etcd: 512 (4096 / 8) messages on their way to one follower. */
  inflightAppendsMax: 512,
  /** Bytes sent to one follower and not acknowledged. They stay in memory while it stalls. */
  inflightBytesMax: 16 * 1024 * 1024,
  /** This takes a sixth of a second at 200 kB/s. */
  inflightBytesMin: 32 * 1024,
  uncommittedBytesMax: 64 * 1024 * 1024,
  applyBytesMax: 8 * 1024 * 1024,
  /** etcd's --max-request-bytes, plus room for the request's id and user. */
  proposalBytesMax: 2 * 1024 * 1024,
  pendingReadsMax: 65_536,
};

/** A link's queue may delay a heartbeat by this share of the election timeout. It must exceed the longest supported round trip. */
export const QUEUEING_SHARE = 3 / 4;

/** A message with a term beyond this is invalid: at one election a millisecond it takes 100,000 years to get there. */
export const TERM_MAX = 2 ** 52;

/** A snapshot beyond this index is invalid: at a million entries a second it takes a century to get there. */
export const INDEX_MAX = 2 ** 52;

/** Read contexts from this value on are reserved for the core. A host must use lower ones. */
export const FLOOR_CONTEXT_MIN = 2 ** 52;

/** Forwarded proposals that a leader holds back until it can append them. */
export const HELD_PROPOSALS_MAX = 4_096;
export const HELD_BYTES_MAX = 16 * 1024 * 1024;

/**
 * Each lost election doubles the candidate's retry delay, at most this often: votes must arrive in time even if a sync takes longer than
 * the first delay.
 */
export const ELECTION_BACKOFF_MAX = 10;

/** Dropped entries at the front of the log's array before the array is cut, so that the cost of moving the rest is spread over them. */
export const LOG_CUT_ENTRIES = 1024;

/** Applied entries are packed this many at once. */
export const PACK_ENTRIES = 256;
/** Bytes in a reusable pack: enough for PACK_ENTRIES requests of 500 bytes. */
export const PACK_BYTES = 128 * 1024;
/** Packs kept for reuse: a checkpoint frees 4 MiB of them at once. */
export const SPARE_PACKS_MAX = 64;
/** Newest applied entries that stay unpacked, up to this count and size, because they are still sent to followers that keep up. */
export const UNPACKED_APPLIED_ENTRIES = 512;
export const UNPACKED_APPLIED_BYTES = 128 * 1024;

check(DEFAULT_RAFT_LIMITS.appendBytesMax <= DEFAULT_RAFT_LIMITS.inflightBytesMax, "a full append must fit the window of bytes");
check(DEFAULT_RAFT_LIMITS.proposalBytesMax <= DEFAULT_RAFT_LIMITS.uncommittedBytesMax, "the largest proposal must be acceptable");
check(DEFAULT_RAFT_LIMITS.inflightAppendsMax > 1, "a window of one append would wait for every answer");
check(DEFAULT_RAFT_LIMITS.applyBytesMax >= DEFAULT_RAFT_LIMITS.proposalBytesMax, "one entry must not exceed what is applied at once");

export function checkConfig(config: RaftConfig): void {
  check(config.id !== 0n, "a member needs an id");
  check(config.heartbeatTicks >= 1, "heartbeatTicks must be at least 1");
  check(config.electionTicks > config.heartbeatTicks, "an election timeout must outlast a heartbeat");
  check(config.leaderlessRetryTicks >= 1, "leaderlessRetryTicks must be at least 1");
  check(config.leaderlessRetryTicks <= config.electionTicks, "the short retry must not be the longer one");
  check(config.jitterTicks >= 1, "jitterTicks must be at least 1");
  check(config.staggerTicks >= 0, "staggerTicks must not be negative");
}
