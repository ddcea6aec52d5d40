/** Written as the first record. A reader refuses a newer one. */
export const FORMAT_VERSION = 1;
/** Records are gathered up to this size before they are compressed: similar objects beside each other take a tenth of their size. */
export const BLOCK_BYTES = 256 * 1024;
/** Uncompressed bytes of a block: one record may be larger than the others together. */
export const BLOCK_BYTES_MAX = 32 * 1024 * 1024;
/** Values in a block, those of lists and maps counted: each takes up to a hundred bytes once it is decoded. */
export const VALUES_MAX = 2_000_000;
/** A larger value is left out, and the record says so. etcd refuses requests beyond 1.5 MiB, unless it is told otherwise. */
export const VALUE_BYTES_MAX = 16 * 1024 * 1024;
/** Keys read from the store at once. */
export const PAGE_KEYS = 500;
/** Between two attempts to read on where a master died. */
export const AGAIN_MS = 500;
/** The store may forget its oldest history while it is read: so often the reading begins anew before it is given up. */
export const BEGINNINGS_MAX = 10;
