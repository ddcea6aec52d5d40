// Names the files in an etcd member's data directory that are examined to decide how the member starts.

/** This file in a member's directory records that the member was removed from its cluster. */
export const REMOVED_FILE = "removed";
/** This file holds a member's IDs if they cannot be derived from the flags, because the member joined later or was restored. */
export const IDENTITY_FILE = "identity.json";
/** This subdirectory holds the member's write-ahead log. */
export const WAL_DIRECTORY = "wal";

/** Up to release 0.9.0, a member retired without waiting until the others had its removal on disk. A removed member cannot detect that itself. */
export const adviseOnRetiredVoter = (removedFile: string): string =>
  `If the only other member has had no leader since the removal, it needs this one's vote once more: delete ${removedFile}, and start again`;
