import { check } from "../../../lib/base/index.ts";

// Size limits for the users, roles and permissions of the etcd auth API.

/** Maximum name length of a new user or role. It equals bbolt's maximum key size, so that the store can be exported to etcd. */
export const NAME_BYTES_MAX = 32_768;
/**
 * Maximum name length that is accepted when a Raft entry is applied: the backend's maximum key size minus a 2-byte prefix. A log that
 * an older version wrote may contain entries with longer names. Every member must reject the same entries when it replays such a log,
 * so this limit must never change.
 */
export const STORED_NAME_BYTES_MAX = 0xffff - 2;
/** Maximum size of a role's permissions, or of a user's role names. Each set is one record, which must fit in one snapshot message. */
export const GRANTS_BYTES_MAX = 4 * 1024 * 1024;
/** An upper estimate for the protobuf tags and lengths of one permission or role name in its record. */
export const GRANT_OVERHEAD_BYTES = 16;

check(NAME_BYTES_MAX <= STORED_NAME_BYTES_MAX, "the name limit for proposals must not exceed the limit for storage");
