/** Topics that one page may follow at once. */
export const TOPICS_MAX = 64;
/** A message of a page. */
export const ORDER_BYTES_MAX = 16 * 1024;
/** While this much waits to be sent to a page, frames of a state are left out, and nothing more is read for it. */
export const QUEUE_BYTES_MAX = 256 * 1024;
/** Pages that one master serves at once. */
export const PAGES_MAX = 64;
/** Time between two frames of a state. */
export const FRAME_MS = 250;
/** A page that hears nothing for this long connects again, to whichever master answers. */
export const SILENCE_MS = 3_000;
/** A master sends a sign of life this often, and checks that the session of each open stream is still valid. */
export const HEARTBEAT_MS = 1_000;
/** Leases in one response. */
export const LEASES_MAX = 200;
