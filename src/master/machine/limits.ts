// These are the limits and timeouts for machines that were set up with `trimast init` or `trimast join`. A master is a
// control-plane process with a store member. "The service" is `trimast serve`, which runs the machine's master and node.

export const PORTS = { client: 2379, peer: 2380, api: 6443 } as const;

/** More voters would slow down writes for little gain in availability. Additional masters remain learners. */
export const VOTERS_MAX = 5;
/** The number of masters is limited because the leader sends every write to each of them. */
export const MASTERS_MAX = 9;

/** The default lifetimes of join tokens for masters and for workers. */
export const MASTER_TOKEN_TTL_MS = 60 * 60_000;
export const WORKER_TOKEN_TTL_MS = 24 * 60 * 60_000;

/** How often a master reconciles its voter status and address with the member list. */
export const MEMBERSHIP_RECONCILE_MS = 500;
/** A master counts as caught up if at most this many committed entries are unapplied. */
export const CAUGHT_UP_LAG_MAX = 1_000;
/**
 * How long an even number of voters is tolerated before one is demoted. The delay covers a member replacement, which
 * removes one voter just before adding another.
 */
export const DEMOTION_DELAY_MS = 3_000;
/** This longer delay applies while a learner is not ready yet, because promoting it would make the number odd without a demotion. */
export const DEMOTION_DELAY_WITH_LEARNER_MS = 60_000;

/** How often a master that cannot reach a peer queries the other masters for that peer's address. */
export const ADDRESS_SEARCH_MS = 3_000;
/** How often the service checks whether the machine's own IP address has changed. */
export const ADDRESS_POLL_MS = 1_000;

/**
 * The free disk space required to start. With less, a master would fail to allocate its next WAL segment (16 MiB),
 * because ext4 reports up to 16 MiB as free that not even root can use.
 */
export const START_FREE_BYTES_MIN = 32 * 1024 * 1024;
/** How often the service checks the free disk space while it waits for some. */
export const FREE_SPACE_POLL_MS = 1_000;
/** The delay before retrying a startup that failed on a full disk. It gives the kubelet time for a few rounds of eviction. */
export const FULL_DISK_RETRY_MS = 60_000;

/** The range of the backoff with which the service restarts its node process. */
export const NODE_RESTART_MS_MIN = 500;
export const NODE_RESTART_MS_MAX = 10_000;
/** The time allowed for a graceful shutdown: a master transfers its leadership, and a node closes its connections. */
export const SERVICE_STOP_MS_MAX = 30_000;

/** How many revoked node keys are remembered for each node name. */
export const REVOKED_KEYS_MAX = 64;

/**
 * `trimast recover` replaces a cluster with a new one, and stores a recovery record under one key of the store. The record lists the IDs
 * of the replaced clusters (the new cluster's ancestors), and the addresses of their masters. These two constants limit the lengths of
 * those lists. The oldest entries are dropped.
 */
export const ANCESTORS_MAX = 16;
export const OLD_MASTERS_MAX = 32;
/** The number of compare-and-swap attempts to update the recovery record. It is enough for all masters to update it concurrently. */
export const RECORD_TRIES_MAX = MASTERS_MAX + 1;
