import type { Duplex } from "node:stream";

/** Holds the common name of each HTTP/1.1 client's verified certificate. A socket behind the relay has no certificate of its own. */
export const certificateNames = new WeakMap<Duplex, string>();
