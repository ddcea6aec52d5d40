import { Seal } from "../../dashboard/server/seal/index.js";
import { readClusterFile } from "../directory/index.js";
import { readPki } from "../pki/index.js";
import type { ClusterSpec } from "../settings/index.js";
import { type FrontSocket, openFront } from "./front.js";
import { freePorts, isTaken } from "./ports.js";

export const DASHBOARD_URL = "http://127.0.0.1:6480";

/** Returns where a master with an API serves the dashboard, unless `trimast up` gives it another address. */
export const configuredDashboardUrl = ({ dashboard = DASHBOARD_URL }: ClusterSpec): string | undefined =>
  dashboard === "off" ? undefined : dashboard;

export interface DashboardAt {
  readonly url: string;
  /** Absent where it cannot be inherited, or while other masters have it: the master then tries to listen until it succeeds. */
  readonly socket?: FrontSocket | undefined;
}

/**
 * Where the dashboard of masters that start now is. `known`: where it is already, or was the last time. If another program has that port, it
 * moves to a free one, because people get there by a printed link; a port that the cluster's file names stays.
 */
export async function openDashboard(
  { front, dashboard }: ClusterSpec,
  { known, othersRun }: { readonly known: string | undefined; readonly othersRun: boolean },
): Promise<DashboardAt | undefined> {
  if (front === undefined || dashboard === "off") return undefined;
  const url = dashboard ?? known ?? DASHBOARD_URL;
  const socket = await openFront(url);
  if (socket !== undefined || dashboard !== undefined || othersRun) return { url, socket };
  // Sockets cannot be inherited there: the first master opens it.
  if (process.platform === "win32" && !(await isTaken(url))) return { url };
  const [port] = await freePorts(1);
  const free = `http://127.0.0.1:${port}`;
  return { url: free, socket: await openFront(free) };
}

/** A link that opens the dashboard once, as the owner of the data directory. Undefined: the cluster has none. */
export function dashboardLink(dataDir: string, nowMs = Date.now()): string | undefined {
  const file = readClusterFile(dataDir);
  const hasApi = file?.spec.masters.some(({ apiUrl }) => apiUrl !== undefined) === true;
  const at = file?.dashboard ?? (hasApi ? configuredDashboardUrl(file.spec) : undefined);
  // Behind #, so that it is in no request and in no log.
  return at && `${at}/#${new Seal(readPki(dataDir).serviceAccountKey).link(nowMs)}`;
}
