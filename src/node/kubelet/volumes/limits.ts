/** Volumes that the API fills are written again this often. Source: the kubelet's sync period. */
export const REFRESH_MS = 60_000;
/** A token is replaced when this share of its life is over. Source: the kubelet. */
export const TOKEN_SHARE_MAX = 0.8;
/** Files from which containers take variables. Source: KEP-3721. */
export const KEY_FILE_BYTES_MAX = 64 * 1024;
/** The timeout for creating, checking, mounting or growing the file system of a device, which may have terabytes. */
export const FILE_SYSTEM_TIMEOUT_MS = 30 * 60_000;
