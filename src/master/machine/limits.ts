// These are the limits and timeouts for machines that were set up with `trimast init` or `trimast join`. A master is a
// control-plane machine with a store member.

export const PORTS = { client: 2379, peer: 2380, api: 6443 } as const;

/** More voters would slow each write more than they would add to its safety. Further masters stand by as learners. */
export const VOTERS_MAX = 5;
/** The number of masters is limited because the leader sends every write to each of them. */
export const MASTERS_MAX = 9;

/** The default lifetimes of join tokens for masters and for workers. */
export const MASTER_TOKEN_MS = 60 * 60_000;
export const WORKER_TOKEN_MS = 24 * 60 * 60_000;

/** Timeout for a membership change. Members refuse one until their links have been up for 5 s, and while another is in progress. */
export const MEMBERSHIP_CHANGE_MS_MAX = 20_000;
export const MEMBERSHIP_CHANGE_RETRY_MS = 500;

/** How often a master reconciles its voter status and address with the member list. */
export const MEMBERSHIP_RECONCILE_MS = 500;
/** A master counts as caught up if at most this many committed entries are unapplied. */
export const BEHIND_ENTRIES_MAX = 1_000;
/** An even number of voters is tolerated for this long before one is demoted, because a replacement removes a member just before it adds one. */
export const EVEN_VOTERS_MS_MAX = 3_000;
/** This longer delay applies instead while a learner is listed that does not respond yet. */
export const EVEN_VOTERS_WITH_LEARNER_MS_MAX = 60_000;

/** How often a master with a missing link queries the reachable masters for the addresses of the others. */
export const ADDRESS_SEARCH_MS = 3_000;
/** How often the service checks whether the machine's own IP address has changed. */
export const ADDRESS_POLL_MS = 1_000;

/** With less free space, a master would exit at its next log segment (16 MiB). ext4 reports up to 16 MiB as free that not even root may use. */
export const START_FREE_BYTES_MIN = 32 * 1024 * 1024;
/** How often the service checks the free disk space while it waits for some. */
export const FREE_SPACE_POLL_MS = 1_000;
/** If a master's start still finds the disk full, the next attempt waits this long, which gives the node a few rounds of eviction. */
export const FULL_DISK_RETRY_MS = 60_000;

/** The range of the backoff with which the service restarts its node process. */
export const NODE_RESTART_MS_MIN = 500;
export const NODE_RESTART_MS_MAX = 10_000;
/** A master hands over its work, and a node closes its connections, within this time. */
export const SERVICE_STOP_MS_MAX = 30_000;

/** Maximum number of removed machines' keys that are remembered for one name. */
export const REVOKED_KEYS_MAX = 64;

/** Limits on what a recovered cluster records about its predecessors. The oldest entries are dropped. */
export const ANCESTORS_MAX = 16;
export const OLD_MASTERS_MAX = 32;
/** All masters may update the recovery record at the same time. */
export const RECORD_TRIES_MAX = MASTERS_MAX + 1;
