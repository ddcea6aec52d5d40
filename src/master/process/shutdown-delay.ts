import { networkInterfaces } from "node:os";
import { type ClusterSpec, longestShutdownDelayMs, type MasterSpec } from "../../cluster/settings/index.ts";
import { parseHostAndPort } from "../../lib/base/index.ts";
import { lookupAll } from "../../lib/host/lookup/index.ts";

/**
 * Returns how long this master keeps serving after it has begun to report itself unready. By default that is needed only behind a load
 * balancer. There is none if clients reach this master itself at the shared address, as with a virtual IP or a DNS name for all masters.
 */
export async function findShutdownDelayMs(cluster: ClusterSpec, { apiUrl }: MasterSpec, listensAtFront: boolean): Promise<number> {
  const delayMs = longestShutdownDelayMs(cluster);
  if (delayMs === 0 || cluster.shutdownDelayMs !== undefined) return delayMs;
  if (listensAtFront || cluster.front === undefined || apiUrl === undefined) return 0;
  const { host, port } = parseHostAndPort(cluster.front);
  if (port !== parseHostAndPort(apiUrl).port) return delayMs;
  const addresses = await lookupAll(host).catch(() => []);
  const own = Object.values(networkInterfaces()).flatMap((link = []) => link.map(({ address }) => address));
  return addresses.some(({ address }) => own.includes(address)) ? 0 : delayMs;
}
