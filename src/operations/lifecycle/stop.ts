import { controlPost } from "../../cluster/control/index.ts";
import {
  type ClusterFile,
  CommandLockTimeout,
  findLiveSupervisor,
  isPidAmbiguous,
  listLiveMasters,
  lockCommands,
  processState,
  readClusterFile,
  signal,
  updateClusterFileUnlessDiskFull,
  withoutSupervisor,
} from "../../cluster/directory/index.ts";
import { throwIfInOtherContainer } from "../../cluster/lock/index.ts";
import { EXIT_TIMEOUT_MS, pollUntil, stopMasterProcesses } from "../../cluster/members/index.ts";
import { killDetachedSupervisor } from "../../cluster/processes/index.ts";
import { classifyWriteFailure } from "../../lib/host/folders/index.ts";
import { stopProcesses } from "../../node/lifecycle/index.ts";
import type { Report, Warning } from "../base/index.ts";
import { wrapMasterError } from "./master-errors.ts";

/**
 * Implements `trimast down`: it stops all processes of a local cluster, and keeps the data. Resolves with the number of
 * masters that were running.
 */
export function stopCluster(dataDir: string, report: Report<Warning>): Promise<number> {
  for (const text of ambiguousPidWarnings(readClusterFile(dataDir))) report({ kind: "warning", text });
  return stopAll(dataDir, report);
}

/**
 * After a crash, other programs may have reused the recorded PIDs. Returns a warning for each process that cannot be
 * identified, and is therefore not signalled.
 */
function ambiguousPidWarnings(file: ClusterFile | undefined): readonly string[] {
  if (file === undefined) return [];
  const supervisorEntries = file.supervisor === undefined ? [] : [{ ...file.supervisor, name: "up" }];
  const killCommand = process.platform === "win32" ? "taskkill /F /PID" : "kill";
  return [...file.masters, ...(file.nodes ?? []), ...supervisorEntries]
    .filter((entry) => isPidAmbiguous(entry))
    .map(({ name, pid }) => `process ${pid} may be ${name} or another program: left alone. If it is Trimast's: ${killCommand} ${pid}`);
}

/** Stops the supervisor, the masters and all other processes. */
export async function stopAll(dataDir: string, report?: Report<Warning>): Promise<number> {
  const unlock = await lockCommands(dataDir, { report }).catch((error: unknown) => {
    // Neither a suspended command nor a full disk must keep a cluster from being stopped.
    if (error instanceof CommandLockTimeout || classifyWriteFailure(error) !== undefined) return undefined;
    throw error;
  });
  return stopRecordedProcesses(dataDir).finally(unlock);
}

async function stopRecordedProcesses(dataDir: string): Promise<number> {
  await throwIfInOtherContainer(dataDir, readClusterFile(dataDir));
  // The supervisor goes first, because it may still be starting masters for a command that was interrupted.
  await killDetachedSupervisor(readClusterFile(dataDir));
  const file = readClusterFile(dataDir);
  if (!file) return 0;
  const masters = listLiveMasters(file);
  const supervisor = findLiveSupervisor(file);
  const nonMastersStopped = stopProcesses(dataDir);
  if (supervisor) {
    const accepted = await controlPost(supervisor.socket, "/stop", {}).catch(() => undefined);
    const hasExited = accepted && (await pollUntil(EXIT_TIMEOUT_MS, () => (processState(supervisor) === "gone" ? true : undefined)));
    if (!hasExited) signal(supervisor, "SIGKILL");
  }
  const remaining = masters.filter((m) => processState(m) !== "gone");
  // All masters stop, so the leader does not transfer its leadership first.
  await wrapMasterError(dataDir, stopMasterProcesses(dataDir, remaining, { transfer: false }));
  await nonMastersStopped;
  // Clear the process list in cluster.json. This is skipped if the disk is full.
  updateClusterFileUnlessDiskFull(dataDir, (f) => f && { ...withoutSupervisor(f), masters: [] });
  return masters.length;
}
