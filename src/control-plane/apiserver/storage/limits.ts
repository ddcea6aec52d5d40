/** These set the keys in a page while their size is unknown, and the maximum. Both are Trimast's choice. */
export const PAGE_KEYS_FIRST = 16;
export const PAGE_KEYS_MAX = 1_000;
/**
 * Pages are sized for the maximum at first, and for the minimum after several timeouts. Trimast chose a maximum that takes a third of a
 * call's timeout at 10 Mbit/s.
 */
export const PAGE_BYTES_MAX = 4 * 1024 * 1024;
export const PAGE_BYTES_MIN = 64 * 1024;
/** The number of keys grows by at most this factor from page to page, and a timeout divides the page's bytes by it. */
export const PAGE_GROWTH = 8;
/** After a timeout, the cache allows a single object this many call timeouts, which is enough for the largest at 250 kbit/s. */
export const PAGE_RETRY_TIMEOUT_FACTOR = 6;
/** Values up to this size are kept as text on V8's heap. Larger ones have a buffer of their own, which young collections need not copy. Ours. */
export const TEXT_BYTES_MAX = 16 * 1024;
/** A larger object is decoded anew when it is read after some time. Ours: most pods take a tenth. */
export const DECODED_BYTES_KEPT = 32 * 1024;
/** It stays decoded so long, or up to twice as long. */
export const LARGE_DECODED_MS = 30_000;
/** Objects are kept in the encodings of recent lists up to this many bytes, and for this long. This is Trimast's choice. */
export const ENCODED_BYTES_MAX = 24 * 1024 * 1024;
export const ENCODED_MS = 120_000;
/** Objects in one transaction: an etcd takes 128 operations by default. */
export const CREATED_TOGETHER_MAX = 100;
/** Changes kept for watches that begin in the past, over all resources. */
export const HISTORY_CHANGES_MAX = 8_192;
/** The history of one resource is indexed by at most this many fields, because clients choose the labels. This is Trimast's choice. */
export const HISTORY_INDEXES_MAX = 8;
/** The newest changes, whose encoded forms are shared between watchers. Ours: few watchers are further behind. */
export const NEWS_CHANGES_MAX = 512;
/** Changes that were news for a shorter time are kept as they are. Ours: some 500 changes a second. */
export const NEWS_MS_MIN = 1_000;
/** Revisions that a cache reads from the store's history when it starts, for watchers that come from elsewhere. Ours. */
export const HISTORY_AT_START = 4_096;
/** At most this many changes are buffered while their resource loads. With more, it is loaded again. This is Trimast's choice. */
export const LATE_CHANGES_MAX = 50_000;
/** Bytes of values in the history of changes. */
export const HISTORY_BYTES_MAX = 16 * 1024 * 1024;
/** Kubernetes: how long a read waits for a cache to reach the revision that it names. */
export const CACHE_WAIT_MS = 3_000;
/** Between attempts to read values whose keys are not there, or events after a failure: at first, and in the end. Ours. */
export const READ_AGAIN_MS = 500;
export const READ_AGAIN_MS_MAX = 10_000;
/** So many of them are read at a time. */
export const READ_AGAIN_KEYS = 100;
/** Between attempts to open the watch again after it broke. */
export const REWATCH_PAUSE_MS = 50;
/** An event lease serves all objects that are written within this time (etcd3 lease manager: 60 s or 5 % of the TTL). */
export const LEASE_REUSE_SECONDS = 60;
/** Objects attached to one lease: a lease's end is one entry in the log. */
export const LEASE_OBJECTS_MAX = 1_000;
/** The share of Kubernetes' --request-timeout for one store call, if the election timeout is the default or unknown. */
export const STORE_CALL_MS = 10_000;
/** A call must outlast the store's own request timeout of 5 s plus two election timeouts, or a write would fail during a normal election. */
export const storeCallMs = (electionMs = 0): number => Math.max(STORE_CALL_MS, 8_000 + 2 * electionMs);
/** Kubernetes --etcd-compaction-interval. */
export const COMPACT_EVERY_MS = 300_000;
/** The cache is compared with the store this long after the start (Trimast's choice), and then at Kubernetes' interval. */
export const CONSISTENCY_FIRST_MS = 30_000;
export const CONSISTENCY_EVERY_MS = 300_000;
/** The comparison pauses this long after each page of keys, which bounds its share of the CPU. This is Trimast's choice. */
export const CONSISTENCY_PAGE_PAUSE_MS = 20;
/** Retries of a fenced write whose Lease was renewed meanwhile, which happens every two seconds. Ours. */
export const FENCE_TRIES_MAX = 5;
/** A creation is retried for this long if its namespace or CRD keeps changing between attempts. This is half of the request timeout. */
export const PARENT_CHANGES_MS_MAX = 30_000;
/** Objects written here that the store's watch has not delivered yet. Above this, the oldest ones are decoded from their bytes. Ours. */
export const HANDOVER_OBJECTS_MAX = 1_024;
/** Number of keys per run in the sorted cache. */
export const SORTED_RUN_MAX = 512;
/** Below this many objects, selectors scan without an index. This is Trimast's choice. */
export const INDEXED_OBJECTS_MIN = 256;
/**
 * Limits the indexes of whole resources, and separately those of single namespaces. Each costs a pointer per object and a microsecond per
 * change. This is Trimast's choice.
 */
export const INDEXES_MAX = 32;
/** This many objects are indexed between two checks of the clock. */
export const INDEX_BUILD_BATCH_SIZE = 256;
/** Upper bounds of the times of requests to the store. Source: Kubernetes' etcd_request_duration_seconds. */
export const REQUEST_BUCKETS_SECONDS: readonly number[] = [
  0.005, 0.025, 0.05, 0.1, 0.2, 0.4, 0.6, 0.8, 1, 1.25, 1.5, 2, 3, 4, 5, 6, 8, 10, 15, 20, 30, 45, 60,
];
/** Kinds with their operations. */
export const REQUEST_SERIES_MAX = 5_000;
/**
 * Consistent reads wait at most this long for the revision request in flight before they send their own. Otherwise a read would take
 * two round trips on a slow link, and could take twice the latency at which the store counts as unhealthy.
 */
export const REVISION_OVERLAP_MS = 50;
