import { setTimeout as sleep } from "node:timers/promises";
import { listLiveMasters, readClusterFile } from "../directory/index.ts";
import { FRONT_RETRY_MS, SOCKET_RELEASE_MS_MAX } from "../limits/index.ts";
import { type ClusterSpec, toApiBindUrl } from "../settings/index.ts";
import { openDashboard } from "./dashboard.ts";
import { bindSharedSocket, type SharedSockets } from "./shared-sockets.ts";

/** A supervisor passes these to each master. A master that gets no socket for an address keeps trying to bind it. */
export interface SharedAddresses {
  readonly sockets: SharedSockets;
  readonly dashboardUrl: string | undefined;
  readonly isFrontInUse: boolean;
}

export function hasLiveMasters(dataDir: string): boolean {
  const file = readClusterFile(dataDir);
  return file !== undefined && listLiveMasters(file).length > 0;
}

export async function openSharedAddresses(dataDir: string, cluster: ClusterSpec): Promise<SharedAddresses> {
  const othersRun = hasLiveMasters(dataDir);
  const known = readClusterFile(dataDir)?.dashboard;
  const frontUrl = cluster.front && toApiBindUrl(cluster, cluster.front);
  const bound = frontUrl === undefined ? undefined : await bindWithin(frontUrl, othersRun ? 0 : SOCKET_RELEASE_MS_MAX);
  const front = bound === "inUse" ? undefined : bound;
  try {
    const dashboard = await openDashboard(cluster, { known, othersRun });
    return { sockets: { front, dashboard: dashboard?.socket }, dashboardUrl: dashboard?.url, isFrontInUse: bound === "inUse" };
  } catch (error) {
    front?.close();
    throw error;
  }
}

async function bindWithin(url: string, waitMs: number): ReturnType<typeof bindSharedSocket> {
  for (const deadlineMs = performance.now() + waitMs; ; await sleep(FRONT_RETRY_MS)) {
    const socket = await bindSharedSocket(url);
    if (socket !== "inUse" || performance.now() >= deadlineMs) return socket;
  }
}
