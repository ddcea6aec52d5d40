import { isIPv4 } from "node:net";
import { join } from "node:path";
import { type Dial, dialTcp } from "../../../lib/http/index.ts";
import { throughDoor } from "../../../networking/network/index.ts";

/** In the folder of the cluster's own node. */
const DOOR = "node/pods.sock";

/**
 * How masters reach pods and services, for aggregated APIs and proxies. An ordinary user's pods are in a network of their own, to which the node has a
 * door; all else is reached directly.
 */
export function createPodDialer(clusterDir: string): Dial {
  if (process.getuid?.() === 0) return dialTcp;
  const door = join(clusterDir, DOOR);
  return async (target, signal) => {
    const { host, port } = target;
    const through = isIPv4(host) && !host.startsWith("127.") ? await throughDoor(door, { address: host, port }, signal) : undefined;
    return through ?? dialTcp(target, signal);
  };
}
