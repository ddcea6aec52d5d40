import { check } from "../../lib/base/index.ts";

/** Largest lease time to live, seconds. etcd: lease.MaxLeaseTTL. */
export const LEASE_TTL_SECONDS_MAX = 9_000_000_000;

/** Size of a stored revision besides its key and value, bytes: record key, fields, index. Part of the replicated size. */
export const RECORD_OVERHEAD_BYTES = 64;
/** What a lease costs, bytes. etcd's estimate of the same (storage/quota.go). */
export const LEASE_OVERHEAD_BYTES = 64;

/** Encoded values cached for reads that would otherwise use the backend, bytes. */
export const VALUE_CACHE_BYTES_MAX = 8 * 1024 * 1024;
/** The objects of one entry take about this much. Uncounted, many tiny values would take many times the limit. */
export const CACHE_ENTRY_BYTES = 200;
/** A longer range would evict everything, its own values included. It bypasses the cache, and is encoded while its client reads. */
export const RANGE_CACHED_BYTES_MAX = (VALUE_CACHE_BYTES_MAX * 7) / 8;
/** Such a range is sent in pieces of this size. A larger record is a piece by itself. */
export const PIECE_BYTES = 256 * 1024;
/** All open ranges together encode this much ahead of their clients, but each may take the minimum. */
export const READ_AHEAD_BYTES_MAX = 128 * 1024 * 1024;
export const READ_AHEAD_BYTES_MIN = 1024 * 1024;
/** All open ranges together may keep this much of the records that compactions have deleted. */
export const RESCUED_BYTES_MAX = 128 * 1024 * 1024;

/** Work in one step of a read. A unit is a visit to a key in the index, or a comparison: a step takes a few milliseconds. */
export const READ_STEP_WORK = 40_000;
/** Steps of a range that is known to be long are shorter: a put needs about ten loop turns, and waits for a step in each. */
export const LONG_RANGE_WORK_PER_STEP = READ_STEP_WORK / 4;
/** The work of reading a record, and the number of bytes that add one unit. A page of 500 small values still fits in one step. */
export const RECORD_WORK = 64;
export const BYTES_PER_WORK = 128;
/** Maximum number of short multi-key ranges that apply reads for one transaction. Further ones are deferred, like long ones. */
export const APPLY_SPANS_MAX = 8;

/** One step of a hash reads about this much, and passes it to the checksum in portions of the second size. */
export const HASH_STEP_BYTES = 2 * 1024 * 1024;
export const HASH_BUFFER_BYTES = 32 * 1024;
/** A compaction hashes a store of up to this size. For a larger one, reading every record would cost far more than the compaction itself. */
export const COMPACTION_HASH_BYTES_MAX = 32 * 1024 * 1024;
export const COMPACTION_HASH_STEP_RECORDS = 2_000;

/** Keys in a leaf or children in a branch of the key tree: an insert moves half of one on average. */
export const TREE_NODE_ENTRIES_MAX = 256;

/** Records in one block of the revision log. 2^12, so that a position splits by shift and mask. */
export const LOG_BLOCK_BITS = 12;
/** Blocks with fewer live records than this are joined with their neighbour. */
export const LOG_BLOCK_SPARSE = 1 << (LOG_BLOCK_BITS - 2);
/** Positions are 32 bits, of which the highest value means "none". */
export const LOG_BLOCKS_MAX = 2 ** (32 - LOG_BLOCK_BITS) - 1;

/** A response to a lagging watcher has at most this size, with its previous values, unless it consists of one revision. */
export const CATCH_UP_BATCH_BYTES = 1024 * 1024;
/** The parts of history that are kept for other lagging watchers, and their bytes. A larger part is kept for one turn. */
export const HISTORY_CACHE_PARTS_MAX = 64;
export const HISTORY_CACHE_BYTES_MAX = 2 * CATCH_UP_BATCH_BYTES;
/** Records that one lagging watcher may read in its turn. */
export const CATCH_UP_TURN_RECORDS = 256;
/** Records of other keys passed over in the revision log that cost as much as one read of a value. */
export const CATCH_UP_SKIPS_PER_RECORD = 32;
/** A block of the revision log is sorted by key once watchers have passed over this many of its records. A sort costs about as much. */
export const KEY_ORDER_AFTER_MISSES = 4 << LOG_BLOCK_BITS;
/** A watcher that wants a larger share of a block's records walks through all of them. */
export const KEY_ORDER_SHARE_MAX = 1 / 8;
/** A search in a sorted block costs as much as passing over this many records. */
export const KEY_ORDER_SEARCH_SKIPS = 12;
/** If a watcher of one key missed at most this many revisions, it follows that key's chain instead of the log. */
export const CATCH_UP_CHAIN_MAX = 1024;

/**
 * Watchers of one stream that get the same events in one delivery, and the bytes of such a delivery unless a single watcher's events are
 * larger. A client that stops reading is noticed only between deliveries.
 */
export const DELIVERED_ALIKE_MAX = 128;
export const DELIVERED_ALIKE_BYTES_MAX = 64 * 1024;

/** Size of an event and of its response besides the encoded key-values: tags, lengths, type; an upper estimate. */
export const EVENT_OVERHEAD_BYTES = 16;
export const WATCH_RESPONSE_OVERHEAD_BYTES = 64;

check(TREE_NODE_ENTRIES_MAX >= 4, "a node must be splittable into halves that hold two");
check(CATCH_UP_TURN_RECORDS > 0, "a turn that reads nothing never ends");
/** A read at an old revision leaves a shortcut after this many versions of a key, so the next one passes at most as many. */
export const LOG_SHORTCUT_STEPS = 32;
