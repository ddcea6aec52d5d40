import { check } from "../../lib/base/index.ts";

/** LevelDB's block cache, if the caller sets none. Recent values are already in the overlay or in mvcc's cache. */
export const CACHE_BYTES = 4 * 1024 * 1024;
/** LevelDB's memtable. A checkpoint is about as large, so a larger one would only cost memory. */
export const WRITE_BUFFER_BYTES = 4 * 1024 * 1024;
/** Largest size of a pack. The database's costs grow with the number of keys, those of a single read with the size of the pack. */
export const PACK_BYTES = 8 * 1024;
export const PACK_PAIRS_MAX = 32;
/** Packs being filled share buffers of this size. The first buffer of a layer is smaller, because most layers are small. */
export const RUN_BUFFER_BYTES = 64 * 1024;
export const RUN_FIRST_BYTES = 4 * 1024;
/** A buffer has room for this many large packs, up to this size, so that little of it stays unused. */
export const RUN_BUFFER_PACKS = 3;
export const RUN_BUFFER_BYTES_MAX = 2 * 1024 * 1024;
/** Removed packs are worth merging files for from this size on, if they are this share of the disk's use. */
export const RECLAIM_BYTES_MIN = 16 * 1024 * 1024;
export const RECLAIM_SHARE = 0.25;
/** Live packs that are merged at a time, some 8 MB: a database that closes waits for them. */
export const RECLAIM_PACKS = 1_000;
/** Packs that are read, changed and written before the event loop gets a turn. */
export const CHANGED_PACKS_MAX = 32;
/** Removed packs that the directory keeps at least, before it is rebuilt. */
export const STALE_PACKS_MIN = 1024;
/** Pairs a scan in memory hands over at a time. */
export const SCAN_SLICE_PAIRS = 1000;
/** Packs a scan reads at a time, and the bytes after which it reads fewer. */
export const SCAN_SLICE_PACKS = 1000;
export const SCAN_SLICE_BYTES = 256 * 1024;
/** Keys read at a time while a database is opened. */
export const OPEN_SLICE_KEYS = 10_000;
/** Metas of earlier checkpoints that may remain. Deleting them all over the database makes LevelDB rewrite it. */
export const STALE_METAS_MAX = 16 * 1024;
/** Bytes of tables whose data blocks are verified at every start, which takes about 50 ms. The packs' checksums cover the rest. */
export const OPEN_VERIFY_BYTES = 32 * 1024 * 1024;
/** A pack stores a key's length in two bytes. mvcc only stores revisions and leases, whose keys take less than twenty. */
export const KEY_BYTES_MAX = 0xffff;

check(PACK_BYTES <= RUN_BUFFER_BYTES, "a pack fits its buffer");
