import { RoundRobin } from "../../../lib/host/index.ts";

/**
 * Schedules the encoding of large responses for all connections, round-robin and in short steps, so that no response
 * blocks the event loop. It uses the real clock even in simulations, like the sockets that the responses are sent on.
 */
export const ENCODING_SCHEDULER = new RoundRobin({ monotonicMs: () => performance.now(), soon: (run) => void setImmediate(run) });
