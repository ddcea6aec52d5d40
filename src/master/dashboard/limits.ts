import type { ListenerLimits } from "../../lib/http/types.ts";

/** People with browsers, on this machine. */
export const DASHBOARD_LIMITS: ListenerLimits = {
  connectionsMax: 512,
  connectionsBytesMax: 64 * 1024 * 1024,
  streamsMax: 100,
  handshakeMs: 10_000,
  idleMs: 90_000,
  silenceMs: 30_000,
  pingMs: 15_000,
  // Store names a key in the URL, where one byte may take six characters.
  headBytesMax: 1024 * 1024,
  bodyBytesMax: 3 * 1024 * 1024,
  bodyAheadBytes: 64 * 1024,
  gzipBytesMin: 1_400,
};

/** Interval between updates of the clients view. Each update fetches the journals of all masters. */
export const CLIENTS_FRAME_MS = 1_000;
/** A master that is asked to kill or pause itself responds first, and waits this long for the response to be sent. */
export const ANSWER_LEAVES_MS = 50;
/** How long a spawned command may take to set its fault. */
export const COMMAND_START_MS_MAX = 30_000;
/** The page's test write counts as failed after this time. Until then it is sent again through all masters, at this interval. */
export const PULSE_MS_MAX = 1_000;
export const PULSE_AGAIN_MS = 100;
/** A test write that is acknowledged within this time still shows that the cluster is slow, and not down. */
export const PULSE_LATE_MS_MAX = 5_000;
/** The interval between updates of the requests view, and the time that each other master has to report its part. */
export const REQUESTS_FRAME_MS = 1_000;
