/** Data directories and what lies in them hold keys, and values of all keys: for their owner alone. */
export const DIRECTORY_MODE = 0o700;
export const FILE_MODE = 0o600;
/** Shorter than any system's limit for a Unix socket's path (104 on macOS, 108 on Linux). */
export const SOCKET_PATH_BYTES_MAX = 100;
/** A control request without an answer: the process is paused, or busy beyond use. */
export const CONTROL_TIMEOUT_MS = 5_000;
export const CONTROL_BODY_BYTES_MAX = 1024 * 1024;
/** How long a writer of cluster.json waits for another that is gone before it takes the lock for stale, and for one that lives. */
export const FILE_LOCK_WAIT_MS = 2_000;
export const FILE_LOCK_HELD_MS_MAX = 60_000;
export const FILE_LOCK_RETRY_MS = 5;
/** A command waits this long for another one that starts or stops processes. A `down` that has to kill containers takes half of it. */
export const COMMAND_LOCK_WAIT_MS = 60_000;
/** A command that has waited this long for the lock says so. */
export const COMMAND_LOCK_NOTICE_MS = 3_000;
export const COMMAND_LOCK_RETRY_MS = 20;
/** A master that has not locked its directory by then is killed, so that the command lock is released before others give up. */
export const RECORD_MS_MAX = 45_000;
export const SUPERVISOR_START_MS_MAX = 15_000;
/** A detached supervisor checks this often whether a master is left. It is less than a command needs to load. */
export const SUPERVISOR_POLL_MS = 100;
/** The threads of a killed process may hold its sockets for a moment after it counts as gone. */
export const SOCKET_RELEASE_MS_MAX = 1_000;
/** Where `--ports auto` looks: below what systems give to connections and servers by themselves (Linux from 32768, others from 49152).
 *  A port is bound some time after it is chosen, and is free while its master is down: no other process must get it meanwhile. */
export const FREE_PORTS_FROM = 20_000;
export const FREE_PORTS = 10_000;
/** Ports are reserved in blocks of this size, which divides `FREE_PORTS`. One block is enough for five masters and the dashboard. */
export const PORT_BLOCK_SIZE = 20;
/** A process that starts clusters for hours releases its oldest blocks, whose ports were bound long ago. It would otherwise use up the range. */
export const PORT_BLOCKS_HELD_MAX = 16;
/**
 * Masters that do not stop by themselves in this time are killed: the log is durable, nothing is lost. But a backend that was not closed is read whole
 * at the next start.
 */
export const STOP_MS_MAX = 4_000;
/** A master that leaves waits this long for its clients' calls. */
export const DRAIN_MS_MAX = 3_000;
/** A load balancer with HAProxy's defaults gives a server up after three failed checks, which are 2 s apart. */
export const LOAD_BALANCER_DELAY_MS = 7_000;
/** With the rest of a stop, this stays within the 30 s after which a service manager kills the master. */
export const SHUTDOWN_DELAY_MS_MAX = 20_000;
/** This limits a planned stop after its shutdown delay. The stop hands over the leadership and drains first. Docker kills a container after 10 s. */
export const HAND_OVER_MS_MAX = DRAIN_MS_MAX + STOP_MS_MAX;
/** The same for processes beside the masters: containers that ignore their signal are killed before. */
export const PROCESS_STOP_MS_MAX = 25_000;
/** Between looks at a process that is about to end. */
export const EXIT_POLL_MS = 5;
/** `up` gives up when no leader is there by then. A second does on a machine of its own, half a minute did not on one that was shared. */
export const READY_TIMEOUT_MS = 120_000;
/** Once most masters serve, `up` waits this long for the APIs of the others. It is twice the time that the repairs of a start may take. */
export const LAST_APIS_MS_MAX = 20_000;
/** A node that starts beside the masters waits for the API: as long as these may take, and once more for the one that it reaches. */
export const API_READY_MS_MAX = 2 * READY_TIMEOUT_MS;
/** Hollow nodes of one process. */
export const HOLLOW_NODES_MAX = 20_000;
/** With this factor, hollow nodes renew their Leases every 10 minutes, and are found dead after 50. */
export const HEARTBEAT_FACTOR_MAX = 60;
/** Nodes that run containers on this machine. Each has a process of some 100 MB. */
export const CONTAINER_NODES_MAX = 20;
/** Hollow nodes that are not registered by then will not be soon: three take a second, a thousand two, on a machine of their own. */
export const REGISTER_TIMEOUT_MS = 60_000;
export const REGISTER_MS_PER_NODE = 20;
/** Pause before a master that died is started again (--restart), doubled to the last while it keeps dying. */
export const RESTART_MS_MIN = 200;
export const RESTART_MS_MAX = 10_000;
/** Last lines of a master's log kept to say why it did not start. */
export const LOG_TAIL_LINES = 20;
/** A process's log is emptied at this length, and what it held is kept beside until the next time. Source: the kubelet's containerLogMaxSize. */
export const LOG_BYTES_MAX = 10 * 1024 * 1024;
export const LOG_LOOK_MS = 60_000;
/** A certificate that ends sooner is made anew. */
export const RENEW_BEFORE_MS = 30 * 86_400_000;
/** How often processes that go on for long look whether that is so. */
export const CERTIFICATE_CHECK_INTERVAL_MS = 60 * 60_000;
/** A master waits this long for a clock that is behind its certificates. After that it assumes that the clock was ahead when they were issued. */
export const CLOCK_WAIT_MS_MAX = 10 * 60_000;
export const CLOCK_POLL_MS = 2_000;
/** A larger step of the wall clock is logged, and the certificates are checked. */
export const CLOCK_JUMP_MS = 60_000;
/** Clocks that differ by more than this are reported, as by etcd's prober. */
export const CLOCK_DRIFT_MS_MAX = 1_000;
/** Between attempts to take over the front address after its previous holder has ended. */
export const FRONT_RETRY_MS = 100;
/** The same pause when the front is a DNS name. It usually resolves to a balancer or to the masters' own addresses, and each attempt is a
 *  DNS query. */
export const FRONT_NAME_RETRY_MS = 5_000;
/** How long a small file is tried to be replaced where others may have it open, and the pause between two attempts. Ours. */
export const REPLACE_MS_MAX = 1_000;
export const REPLACE_PAUSE_MS = 20;
/** This is the largest `maxRequest`, because a request must fit into one entry of the log (`RECORD_BYTES_MAX`). */
export const REQUEST_BYTES_SETTING_MAX = 64 * 1024 * 1024;
/** A process checks this often that its cluster's directory still exists. */
export const DIRECTORY_POLL_MS = 1_000;

/** A restore raises the revision by at least this much. Kubernetes' manual suggests the value, which exceeds what a cluster writes between two backups. */
export const RESTORE_REVISION_BUMP = 1_000_000_000;
/** This is more than a Kubernetes cluster writes on average, and small enough that thousands of restores in a row stay within safe integers. */
const RESTORE_REVISIONS_PER_MS = 10;
const RESTORE_EPOCH_MS = Date.UTC(2026, 0, 1);
/**
 * Returns the default revision bump at this time. It grows with the clock, so that a second restore of a backup starts above the revisions
 * that clients have seen since the first, even on a machine that knows nothing of the first.
 */
export const computeRevisionBump = (wallMs: number): number =>
  RESTORE_REVISION_BUMP + RESTORE_REVISIONS_PER_MS * Math.max(0, wallMs - RESTORE_EPOCH_MS);
/** A control socket in the temporary directory is recreated within this time after it was deleted. */
export const SOCKET_LOOK_MS = 250;
/** `trimast health` waits this long for a master. The image's own limit is longer, because Node.js starts slowly on a busy machine. */
export const CONTAINER_HEALTH_MS_MAX = 3_000;
