import { join, sep } from "node:path";
import {
  descendantsOf,
  isAlive,
  listWindowsProcesses,
  selectWindowsTree,
  signal,
  signalGroup,
  signalMarked,
  signalPid,
  startedWith,
} from "../../lib/host/process/index.ts";
import { abandonedDirectories, makeDirectory, removeDirectory, startHeartbeat } from "./directory.ts";
import { CLUSTER_FOLDER, type CleanupEvent, type CleanupRequest, type ProcessToKill } from "./messages.ts";

// The main code of the cleanup process, a child process of `trimast run` and `trimast try`. It owns their temporary
// directory and cluster. When its parent exits, even by SIGKILL, it kills the processes that the parent registered and
// removes the directory.
//
// The parent sends four kinds of IPC request:
// - "begin" creates the directory.
// - "up" starts the cluster.
// - "guard" registers the processes to kill, and replaces the previous list.
// - "done" announces that the parent is exiting normally.
// The cleanup itself begins when the IPC channel disconnects.

/** The process's entry point supplies these implementations of `trimast up` and `trimast reset`. */
export interface ClusterCommands<Flags> {
  /** Runs the cluster until the signal aborts. It reports "ready" or "failed" to the parent, and never rejects. */
  up(flags: Flags, dataDir: string, signal: AbortSignal): Promise<unknown>;
  reset(dataDir: string): Promise<unknown>;
}

const ignore = (): void => {};

export function sendToParent<Code>(event: CleanupEvent<Code>): void {
  if (process.connected) process.send?.(event, undefined, undefined, ignore);
}

/** At the first request, this process becomes the owner of a new temporary directory, which it removes when its parent exits in any way. */
export function runCleanupProcess<Flags>(commands: ClusterCommands<Flags>): void {
  // Signals for a whole process tree arrive here too. They are ignored, because the parent decides when the command is over.
  for (const name of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(name, ignore);
  // If the parent exits without a request, nothing keeps this process alive.
  process.once("message", () => ownDirectory(commands));
}

function ownDirectory<Flags>({ up, reset }: ClusterCommands<Flags>): void {
  const [parentMarkPrefix] = process.argv.slice(2);
  const directory = makeDirectory();
  const shutdown = new AbortController();
  let processesToKill: readonly ProcessToKill[] = [];
  let isParentDone = false;
  let cluster: Promise<unknown> = Promise.resolve();

  const cleanUp = async (): Promise<void> => {
    shutdown.abort();
    // After a normal exit, unregistered processes are spared, because the user's command left them running on purpose.
    killAll(isParentDone ? processesToKill : [...processesToKill, ...findUnregisteredChildren(directory)]);
    if (!isParentDone && parentMarkPrefix !== undefined) signalMarked(parentMarkPrefix, "SIGKILL");
    await cluster;
    await removeDirectory(directory, reset);
    for (const abandoned of abandonedDirectories()) await removeDirectory(abandoned, reset).catch(ignore);
  };
  const exitAfterCleanup = (): void => {
    if (shutdown.signal.aborted) return;
    cleanUp().then(
      () => process.exit(0),
      () => process.exit(1),
    );
  };

  process.on("message", (request: CleanupRequest<Flags>) => {
    switch (request.kind) {
      case "guard":
        processesToKill = request.processes;
        break;
      case "done":
        isParentDone = true;
        break;
      case "up":
        Object.assign(process.env, request.env);
        cluster = up(request.flags, join(directory, CLUSTER_FOLDER), shutdown.signal);
    }
  });
  process.on("disconnect", exitAfterCleanup);
  // The heartbeat shows other runs that the directory is in use, so that they do not remove it as abandoned.
  startHeartbeat(directory);
  sendToParent({ kind: "directory", path: directory });
  if (!process.connected) exitAfterCleanup();
}

/**
 * Finds child processes that the parent had no time to register before it was killed. They are recognized by the
 * KUBECACHEDIR variable in the environment that they were started with, which points into the directory.
 */
const findUnregisteredChildren = (directory: string): readonly ProcessToKill[] =>
  startedWith(`KUBECACHEDIR=${directory}${sep}`).map((ref) => ({ ...ref, isGroup: false }));

function killAll(processes: readonly ProcessToKill[]): void {
  if (process.platform === "win32") return killAllOnWindows(processes);
  for (const target of processes.filter((ref) => isAlive(ref))) {
    const descendants = descendantsOf(target.pid);
    if (target.isGroup) signalGroup(target.pid, "SIGKILL");
    for (const ref of [target, ...descendants]) signal(ref, "SIGKILL");
  }
}

/** The parent has held a handle of each registered process until a moment ago, and Windows does not reuse such a pid. */
function killAllOnWindows(processes: readonly ProcessToKill[]): void {
  if (processes.length === 0) return;
  const untilMs = Date.now();
  const table = listWindowsProcesses();
  for (const pid of processes.flatMap(({ pid, registeredMs = untilMs }) =>
    selectWindowsTree(table, { pid, fromMs: registeredMs, untilMs }),
  )) {
    try {
      signalPid(pid, "SIGKILL");
    } catch {
      // A process that is elevated, or is already exiting, must not keep the others and the directory from being removed.
    }
  }
}
