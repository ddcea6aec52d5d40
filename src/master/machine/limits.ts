export const PORTS = { client: 2379, peer: 2380, api: 6443 } as const;

/** More voters cost each write more than they add to its safety. Further masters stand by as learners. */
export const VOTERS_MAX = 5;
/** The leader sends every write to each of them. */
export const MASTERS_MAX = 9;

export const MASTER_TOKEN_MS = 60 * 60_000;
export const WORKER_TOKEN_MS = 24 * 60 * 60_000;

/** Members refuse a change until their links have been up for 5 s, and while another change is under way. */
export const CHANGE_MS_MAX = 20_000;
export const CHANGE_RETRY_MS = 500;

/** How often a master compares its vote and address with the member list. */
export const KEEP_EVERY_MS = 500;
/** A master that has applied all but so many of the committed entries has caught up. */
export const BEHIND_ENTRIES_MAX = 1_000;
/** An even number of voters lasts so long before one gives up its vote: a replacement removes a member just before it adds one. */
export const EVEN_MS_MAX = 3_000;
/** The same while a learner is listed that does not answer yet. */
export const EVEN_WITH_LEARNER_MS_MAX = 60_000;

/** How often a master that lacks a link asks those that it reaches where they reach the others. */
export const FIND_EVERY_MS = 3_000;
export const ADDRESS_LOOK_MS = 1_000;

/** With less, a master would end at its next log segment (16 MiB). ext4 counts up to 16 MiB as free that not even root may use. */
export const START_ROOM_BYTES_MIN = 32 * 1024 * 1024;
export const ROOM_LOOK_MS = 1_000;
/** If a master's start finds the disk full all the same, the node gets so long before the next try: a few rounds of eviction. */
export const FULL_DISK_RETRY_MS = 60_000;

export const NODE_RESTART_MS_MIN = 500;
export const NODE_RESTART_MS_MAX = 10_000;
/** A master hands over its work, and a node closes its connections, within this time. */
export const SERVICE_STOP_MS_MAX = 30_000;

/** Keys of removed machines that are remembered for one name. */
export const REVOKED_KEYS_MAX = 64;

/** What a recovered cluster remembers of those before it; the oldest entries are dropped. */
export const ANCESTORS_MAX = 16;
export const OLD_MASTERS_MAX = 32;
/** All masters may change that record at the same time. */
export const RECORD_TRIES_MAX = MASTERS_MAX + 1;
