import type { MasterStatus } from "../../cluster/control/index.ts";
import { type ClusterFile, controlSocketPath, hasTrimastWal, masterDirectory, readClusterFile } from "../../cluster/directory/index.ts";
import { statusOf } from "../../cluster/members/index.ts";
import { stripHttpScheme } from "../../cluster/settings/index.ts";
import { omitUndefined } from "../../lib/base/index.ts";
import { isSecure } from "../../lib/host/index.ts";
import type { RemoteOptions } from "../../store/etcd/rpc/client/index.ts";
import { type TlsFlags, tlsFor } from "./client-tls.ts";

export interface ClusterInDirectory {
  readonly dataDir: string;
  readonly file: ClusterFile;
}

/** A master that is busy or paused still holds its ports. The deadline of the call usually ends the wait first. */
const MASTER_RESPONSE_MS_MAX = 30_000;

/** Callers recognize a failed check by these words, because grpc-js passes on only the message of a failed connection. */
export const OTHER_SERVER = "is not known to belong to this cluster";

/** Returns the options of a store client for addresses that come from a data directory. It connects to that directory's cluster only. */
export const clusterClientOptions = (cluster: ClusterInDirectory, endpoints: readonly string[], flags: TlsFlags = {}): RemoteOptions => ({
  endpoints,
  // The masters reach each other without a proxy, so this machine does too.
  ignoreProxy: true,
  checkServer: async (url) => {
    if (!(await isServedByCluster(cluster, url))) throw new Error(`the server at ${url} ${OTHER_SERVER}`);
  },
  ...omitUndefined({ tls: tlsFor(flags, endpoints, cluster) }),
});

/**
 * Tells whether the server at a client URL is a member of the directory's cluster. Any program can take the port of a master that is down,
 * and the cluster ID would not show that: as in etcd it is derived from the settings, so all default clusters have the same one.
 */
export async function isServedByCluster({ dataDir, file: earlierFile }: ClusterInDirectory, url: string): Promise<boolean> {
  // A watch may reconnect long after its command began, when masters have been added or started again.
  const { spec, masters: processes } = readClusterFile(dataDir) ?? earlierFile;
  const socketOf = (name: string): string => processes.find((entry) => entry.name === name)?.socket ?? controlSocketPath(dataDir, name);
  const master = spec.masters.find(({ advertiseClientUrls, clientUrls }) => includesUrl([...advertiseClientUrls, ...clientUrls], url));

  // Only the directory's owner can listen on a control socket, and a master that reports there that it serves clients holds their ports.
  if (master !== undefined && hasTrimastWal(masterDirectory(dataDir, master.name))) {
    const status = await statusOf({ socket: socketOf(master.name) }, MASTER_RESPONSE_MS_MAX);
    return status !== undefined && status.isWaiting !== true && status.hasLeft !== true;
  }
  // The master has another data directory. With TLS its certificate identifies it, and otherwise a local master must be connected to it.
  if (isSecure(url)) return true;
  const statuses = await Promise.all(processes.map((entry) => statusOf(entry)));
  return statuses.some((status) => status !== undefined && isConnectedTo(status, url));
}

const includesUrl = (urls: readonly string[], url: string): boolean => urls.map(stripHttpScheme).includes(stripHttpScheme(url));

function isConnectedTo({ members = [], peers }: MasterStatus, url: string): boolean {
  const member = members.find(({ clientUrls = [] }) => includesUrl(clientUrls, url));
  return peers.some(({ name, up }) => up && name === member?.name);
}
