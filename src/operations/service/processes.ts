import { mkdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { isAlive, ownedPath, replaceFile, signal } from "../../cluster/directory/index.ts";
import * as CLUSTER_LIMITS from "../../cluster/limits/index.ts";
import { RunsInOtherContainer } from "../../cluster/lock/index.ts";
import { ignoreFullDisk } from "../../lib/host/folders/index.ts";
import { flockDirectory, getProcessRef, isFlocked, type ProcessRef } from "../../lib/host/process/index.ts";
import { SERVICE_STOP_MS_MAX } from "../../master/machine/index.ts";
import { stopUnit } from "./systemd.ts";

// `trimast serve`, a machine's service, records its own process and that of its node in a PID file, so that other
// commands can find and stop them with or without systemd.

/** The service's own process, and its child that runs the node. */
type ServiceProcesses = Partial<Record<"service" | "node", ProcessRef>>;

const pidFilePath = (dataDir: string): string => ownedPath(dataDir, "run", "service.pids");
const POLL_MS = 50;
const SETTLE_MS = 250;

/** Returns the recorded processes that are still alive. */
export function readServiceProcesses(dataDir: string): ServiceProcesses {
  try {
    const all = JSON.parse(readFileSync(pidFilePath(dataDir), "utf8")) as Required<ServiceProcesses>;
    return Object.fromEntries(Object.entries(all).filter(([, ref]) => isAlive(ref)));
  } catch {
    // The service has not run yet, or a power failure left the file empty.
    return {};
  }
}

/** Records this process as the service, and locks the PID file's folder until it ends, so that other containers can tell that it runs. */
export function claimService(dataDir: string): void {
  const folder = dirname(pidFilePath(dataDir));
  mkdirSync(folder, { recursive: true, mode: CLUSTER_LIMITS.DIRECTORY_MODE });
  if (flockDirectory(folder) === "busy") throw new RunsInOtherContainer(dataDir, ["the service"]);
  recordProcess(dataDir, "service", process.pid);
}

/** Throws RunsInOtherContainer if the service runs where `stopService` cannot reach it. */
export async function throwIfServiceInOtherContainer(dataDir: string): Promise<void> {
  const isInvisible = (): boolean => readServiceProcesses(dataDir).service === undefined && isFlocked(dirname(pidFilePath(dataDir)));
  // A service that is starting or exiting holds the lock for a moment without a record.
  if (isInvisible() && (await sleep(SETTLE_MS).then(isInvisible))) throw new RunsInOtherContainer(dataDir, ["the service"]);
}

/** Adds a process to the PID file. `getProcessRef` adds its start time, where available, to detect that a PID has been reused. */
export function recordProcess(dataDir: string, role: keyof ServiceProcesses, pid: number): void {
  mkdirSync(dirname(pidFilePath(dataDir)), { recursive: true, mode: CLUSTER_LIMITS.DIRECTORY_MODE });
  const text = JSON.stringify({ ...readServiceProcesses(dataDir), [role]: getProcessRef(pid) });
  try {
    replaceFile(pidFilePath(dataDir), text);
  } catch (error) {
    // This rethrows any error other than a full disk.
    ignoreFullDisk(error);
    const existing = statSync(pidFilePath(dataDir), { throwIfNoEntry: false });
    if (existing === undefined) throw error;
    // Overwriting in place reuses the file's block, so it also works on a full disk.
    writeFileSync(pidFilePath(dataDir), text.padEnd(existing.size), { flag: "r+" });
  }
}

/**
 * Stops the service, including its master (control plane) and its node. Containers keep running. The caller must first set `phase` in
 * machine.json to a value other than "ready". Otherwise a service manager other than systemd would bring the service back up.
 */
export async function stopService(dataDir: string): Promise<void> {
  await stopUnit(dataDir);
  const running = (): readonly ProcessRef[] => Object.values(readServiceProcesses(dataDir));
  for (const name of ["SIGTERM", "SIGKILL"] as const) {
    for (const ref of running()) signal(ref, name);
    const deadlineMs = performance.now() + SERVICE_STOP_MS_MAX;
    while (running().length > 0 && performance.now() < deadlineMs) await sleep(POLL_MS);
  }
  const [stuck] = running();
  if (stuck !== undefined) throw new Error(`process ${stuck.pid} of the service did not exit`);
}
