/** In a member's directory: it was removed from its cluster. */
export const REMOVED_FILE = "removed";
/** In a member's directory, if its ids do not follow from the flags: it joined later, or was restored. */
export const IDENTITY_FILE = "identity.json";
export const WAL_DIRECTORY = "wal";
