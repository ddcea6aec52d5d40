import type { ListenerLimits } from "../../lib/http/types.js";

/** People with browsers, on this machine. */
export const DASHBOARD_LIMITS: ListenerLimits = {
  connectionsMax: 512,
  connectionsBytesMax: 64 * 1024 * 1024,
  streamsMax: 100,
  handshakeMs: 10_000,
  idleMs: 90_000,
  silenceMs: 30_000,
  pingMs: 15_000,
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
