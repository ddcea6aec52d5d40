import { RoundRobin } from "../../../lib/host/index.js";

/** Large responses of all connections are encoded round-robin. Like the sockets that they are sent on, this always uses the real clock. */
export const ENCODING_TURNS = new RoundRobin({ monotonicMs: () => performance.now(), soon: (run) => void setImmediate(run) });
