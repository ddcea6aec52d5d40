import { createServer } from "node:net";
import type { Log } from "../index.ts";

/** In Go this address includes IPv6, but in Node.js only `::` does. */
export const IPV4_WILDCARD = "0.0.0.0";

/** Returns true if `::` can replace the IPv4 wildcard. It cannot if the machine has no IPv6, or another program has the IPv6 port. */
export function canAddIpv6(port: number, log: Log): Promise<boolean> {
  return new Promise((resolve) => {
    const probe = createServer((socket) => socket.destroy());
    probe.once("error", ({ message }) => {
      log.warn("cannot listen on IPv6, so 0.0.0.0 serves only IPv4", { port, error: message });
      resolve(false);
    });
    probe.listen({ host: "::", port, ipv6Only: true }, () => probe.close(() => resolve(true)));
  });
}
