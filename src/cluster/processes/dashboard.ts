import { Seal } from "../../dashboard/server/seal/index.ts";
import { readClusterFile } from "../directory/index.ts";
import { readPki } from "../pki/index.ts";
import type { ClusterSpec } from "../settings/index.ts";
import { freePorts, isTaken } from "./ports.ts";
import { bindSharedSocket, type SharedSocket } from "./shared-sockets.ts";

export const DASHBOARD_URL = "http://127.0.0.1:6480";

/** Returns where a master with an API serves the dashboard, unless `trimast up` gives it another address. */
export const configuredDashboardUrl = ({ dashboard = DASHBOARD_URL }: ClusterSpec): string | undefined =>
  dashboard === "off" ? undefined : dashboard;

export interface DashboardAt {
  readonly url: string;
  /** Absent where it cannot be shared, or while other masters have it: the master then tries to listen until it succeeds. */
  readonly socket?: SharedSocket | undefined;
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
  // Running masters without the socket could not take the address over while a supervisor holds it.
  if (othersRun) return { url };
  const usual = await bindAt(url);
  if (usual.socket !== undefined || dashboard !== undefined) return usual;
  // Sockets cannot be shared there: the first master opens it.
  if (process.platform === "win32" && !(await isTaken(url))) return { url };
  const [port] = await freePorts(1);
  return bindAt(`http://127.0.0.1:${port}`);
}

async function bindAt(url: string): Promise<DashboardAt> {
  const socket = await bindSharedSocket(url);
  return socket === "inUse" ? { url } : { url, socket };
}

/** A link that opens the dashboard once, as the owner of the data directory. Undefined: the cluster has none. */
export function dashboardLink(dataDir: string, nowMs = Date.now()): string | undefined {
  const file = readClusterFile(dataDir);
  const hasApi = file?.spec.masters.some(({ apiUrl }) => apiUrl !== undefined) === true;
  const at = file?.dashboard ?? (hasApi ? configuredDashboardUrl(file.spec) : undefined);
  // Behind #, so that it is in no request and in no log.
  return at && `${at}/#${new Seal(readPki(dataDir).serviceAccountKey).link(nowMs)}`;
}
