import { isHealthy } from "../../cluster/control/index.ts";
import type { MemberView } from "../../cluster/members/index.ts";
import { findReady } from "../../kube/client/index.ts";
import { getApiUrl, readAdminClientOptions } from "../observe/api/index.ts";
import { observeWholeCluster } from "../observe/index.ts";
import type { Restartable, RestartProgress } from "./in-turn.ts";

/** Pairs a way of restarting a master with the check that it has come back. */
export function restartableMaster(dataDir: string, master: MemberView, restart: () => Promise<void>): Restartable {
  return { name: master.name, restart, checkProgress: (beganMs) => checkMasterProgress(dataDir, master, beganMs) };
}

/** A restarted master is ready when it is healthy and serves the API. */
async function checkMasterProgress(dataDir: string, beforeRestart: MemberView, beganMs: number): Promise<RestartProgress> {
  const { file, members } = await observeWholeCluster(dataDir);
  const status = members.find((m) => m.name === beforeRestart.name)?.status;
  if (status === undefined) return { kind: "noResponse" };
  const isOldProcess = status.upMs >= performance.now() - beganMs;
  if (isOldProcess) return { kind: "noResponse" };

  const apiUrl = getApiUrl(file.spec, beforeRestart);
  // Without a quorum the master cannot become healthy, so a response is enough.
  const hasNoQuorum = !isHealthy(beforeRestart.status) && !members.some((m) => isHealthy(m.status));
  const isReady = hasNoQuorum || (isHealthy(status) && (await isApiReady(dataDir, apiUrl)));
  return isReady ? { kind: "ready", version: status.version ?? null } : { kind: "starting" };
}

async function isApiReady(dataDir: string, apiUrl: string | undefined): Promise<boolean> {
  // A master that serves only the store has no API to wait for.
  if (apiUrl === undefined) return true;
  const { ready: readyUrl } = await findReady([apiUrl], readAdminClientOptions(dataDir));
  return readyUrl !== undefined;
}
