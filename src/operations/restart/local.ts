import { controlGet, type InstallationStatus } from "../../cluster/control/index.ts";
import type { ClusterFile } from "../../cluster/directory/index.ts";
import { findLiveSupervisor } from "../../cluster/directory/index.ts";
import { restartMasters } from "../../cluster/members/index.ts";
import { killNodesKeepingPods } from "../../cluster/processes/index.ts";
import { VERSION } from "../../cluster/settings/index.ts";
import { OperationError, type Report } from "../base/index.ts";
import { readStartSettings, type StartEvent, startStoppedComponents, wrapMasterError } from "../lifecycle/index.ts";
import { observeLocalCluster, requireClusterFile, type StartedProcesses, throwIfCopyOfRunningCluster } from "../observe/index.ts";
import { storedSettingsWarnings, throwIfCannotStartAgain, validateReferencedFiles } from "../start/index.ts";

// These steps of `trimast restart` apply to a cluster that `trimast up` has started on this machine. No service manager runs its
// masters (control-plane processes) and nodes, so the CLI stops and starts them itself.

/** Throws if the named masters would not come back, because a file that their settings refer to has become invalid since startup. */
export async function checkSettingsBeforeRestart(
  dataDir: string,
  file: ClusterFile,
  names: readonly string[],
  report: Report<StartEvent>,
): Promise<void> {
  const { spec } = await readStartSettings(dataDir, file);
  if (names.length > 0) {
    const masters = spec.masters.filter((m) => names.includes(m.name));
    await validateReferencedFiles({ ...spec, masters });
  }
  for (const text of await storedSettingsWarnings({ ...file, spec })) report({ kind: "warning", text });
}

/** Throws if the package that would start this machine's processes is missing, or if the disk is full. */
export async function throwIfCannotStartLocally(dataDir: string): Promise<void> {
  throwIfCannotStartAgain(dataDir);
  const foreground = findLiveSupervisor(requireClusterFile(dataDir));
  if (foreground === undefined) return;
  // A silent `up` is reported by the request that announces the stop.
  const status = await controlGet<InstallationStatus>(foreground.socket, "/installation").catch(() => undefined);
  if (status?.problem === undefined) return;
  throw new OperationError("startFailed", `trimast up (pid ${foreground.pid}) could not start a master again: ${status.problem}`, {
    fix: "install the package there again, or stop that command with ctrl-c and run it from this installation",
  });
}

/** Restarts the named masters, and adds them to `started`, with which the command later checks that none of them has exited early. */
export async function restartLocalMasters(
  dataDir: string,
  names: readonly string[],
  started: StartedProcesses,
  throwIfInterrupted: () => void,
): Promise<void> {
  throwIfCopyOfRunningCluster(dataDir);
  const settings = await readStartSettings(dataDir, requireClusterFile(dataDir));
  const checkBeforeStop = async (): Promise<void> => {
    throwIfInterrupted();
    await throwIfCannotStartLocally(dataDir);
  };
  await wrapMasterError(dataDir, restartMasters(dataDir, settings, names, checkBeforeStop));
  started.add(...names);
  const supervisor = findLiveSupervisor(requireClusterFile(dataDir));
  if (supervisor !== undefined) await throwIfVersionDiffers(dataDir, names, supervisor.pid);
}

/**
 * Throws if a master came back with a different version. A supervisor (a foreground `trimast up`) starts masters from its own
 * installation, which may differ from this command's.
 */
async function throwIfVersionDiffers(dataDir: string, names: readonly string[], supervisorPid: number): Promise<void> {
  const { members } = await observeLocalCluster(dataDir);
  const other = members.find(({ name, status }) => names.includes(name) && status !== undefined && status.version !== VERSION);
  if (other === undefined) return;
  throw new OperationError(
    "versionMismatch",
    `trimast up (pid ${supervisorPid}) restarted ${other.name} with release ${other.status?.version}, but this command is from release ${VERSION}`,
  );
}

/** Restarts this machine's node processes, whose containers keep running. Does nothing if a foreground `trimast up` supervises them. */
export async function restartAllLocalNodes(dataDir: string, started: StartedProcesses, report: Report<StartEvent>): Promise<void> {
  const file = requireClusterFile(dataDir);
  if (findLiveSupervisor(file) !== undefined) return;
  // Kill them, because a graceful stop would shut their pods down. The new processes adopt the running containers.
  await killNodesKeepingPods(file);
  await startStoppedComponents(dataDir, started, report);
}
