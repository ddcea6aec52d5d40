import {
  type ClusterFile,
  hasLostData,
  hasTrimastWal,
  isRemoteMaster,
  isRemovedMaster,
  listLiveMasters,
  listLiveProcesses,
  masterDirectory,
  throwIfDataLost,
} from "../../cluster/directory/index.ts";
import {
  type ClusterView,
  findLinkProblems,
  hasQuorum,
  pollUntil,
  repairHollowNodes,
  restoreSupervisor,
  startMasters,
} from "../../cluster/members/index.ts";
import { ProcessStartTimeoutError, processPlans, startComponent } from "../../cluster/processes/index.ts";
import { OperationError, type Report, type Warning } from "../base/index.ts";
import {
  observeLocalCluster,
  parseMasterNames,
  requireClusterFile,
  runsElsewhereError,
  StartedProcesses,
  throwIfCopyOfRunningCluster,
} from "../observe/index.ts";
import { storedSettingsWarnings, syncSchedulerConfigCopy } from "../start/index.ts";
import { settleRestoreBeforeStart } from "./interrupted-restore.ts";
import { wrapMasterError } from "./master-errors.ts";
import { type NodeEvent, splitNodeAndMasterNames, startNodes } from "./nodes.ts";
import { recallRetiredMaster } from "./recall.ts";

export type StartEvent =
  | Warning
  | NodeEvent
  | { readonly kind: "masterStarted"; readonly name: string; readonly tookMs: number }
  /** The command is waiting for the masters to connect to each other. */
  | { readonly kind: "connecting" }
  /** A component that runs in its own process, such as a node, is ready. */
  | { readonly kind: "componentReady"; readonly text: string }
  /**
   * Everything has been started, and `view` is the resulting cluster state. It is reported as an event rather than returned, so that
   * it is shown even if the command then fails.
   */
  | { readonly kind: "startsDone"; readonly view: ClusterView };

export interface StartOptions {
  readonly dataDir: string;
  /** The names of masters and nodes. */
  readonly names: readonly string[];
  /** The --all flag, which starts every stopped process of the cluster on this machine. */
  readonly all: boolean;
  readonly report: Report<StartEvent>;
}

/**
 * Implements `trimast start`: it starts the stopped masters (control-plane processes) and nodes of a local cluster with
 * the settings in its cluster.json. If `trimast up` is running in the foreground, it becomes their parent; otherwise they run as
 * daemons.
 */
export async function startCluster({ dataDir, names, all, report }: StartOptions): Promise<void> {
  if (all && names.length > 0) throw new OperationError("usage", "start takes names or --all, not both", { fix: "leave one of them out" });
  await settleRestoreBeforeStart(dataDir, report);
  throwIfCopyOfRunningCluster(dataDir);
  await restoreSupervisor(dataDir, report);
  const file = requireClusterFile(dataDir);

  const runningNames = new Set(listLiveMasters(file).map((m) => m.name));
  const { nodes, masters } = splitNodeAndMasterNames(dataDir, file, names);
  const requested = all ? file.spec.masters.map((m) => m.name) : parseMasterNames(file.spec, masters);
  if (requested.length + nodes.length === 0)
    throw new OperationError("usage", "start needs the name of a master or node, or --all", { fix: "trimast start --all" });
  for (const name of requested) if (runningNames.has(name)) report({ kind: "alreadyRunning", name });
  // Only a master without data here can be running with another directory, and its peers know whether it does.
  const members = requested.every((name) => hasDataHere(dataDir, name)) ? [] : (await observeLocalCluster(dataDir)).members;
  await recallRetiredMaster(dataDir, requested);
  const localNames = selectLocalMembers(dataDir, { file, members }, requested, { hasExplicitNames: !all });
  const stoppedNames = localNames.filter((name) => !runningNames.has(name));

  const started = await startStoppedMasters(dataDir, file, stoppedNames, report);
  const recalled = all ? await recallRetiredMaster(dataDir, requested) : [];
  if (recalled.length > 0) await startStoppedMasters(dataDir, file, recalled, report);
  // If this command had to bind the socket itself, the handover to a supervisor may have failed.
  if (runningNames.size === 0) await restoreSupervisor(dataDir, report);
  if (!all) {
    const nodeProcessNames = await startNodes(dataDir, nodes, report);
    started.add(...nodeProcessNames);
  } else if (await hasQuorumOnceConnected(dataDir, report)) {
    // With --all, the nodes and other components are started too, but they cannot become ready without a quorum.
    for (const name of (await repairHollowNodes(dataDir, file, "start")).nodes) report({ kind: "nodeStarted", name });
    await startStoppedComponents(dataDir, started, report);
  }

  report({ kind: "startsDone", view: await observeLocalCluster(dataDir) });
  started.throwIfAnyExited();
}

/** Starts the named masters. Returns a tracker of their processes, so that the command can fail if one of them exits later. */
async function startStoppedMasters(
  dataDir: string,
  file: ClusterFile,
  names: readonly string[],
  report: Report<StartEvent>,
): Promise<StartedProcesses> {
  const beganMs = performance.now();
  // A master that has lost its data must not keep the others from starting. Skip it now, and fail for it once the others are running.
  const startableNames = names.filter((name) => !hasLostData(dataDir, name));
  const startSettings = await readStartSettings(dataDir, file);
  for (const text of await storedSettingsWarnings({ ...file, spec: startSettings.spec })) report({ kind: "warning", text });

  const started = new StartedProcesses(dataDir);
  await wrapMasterError(dataDir, startMasters(dataDir, startSettings, startableNames));
  started.add(...startableNames);
  started.throwIfAnyExited();
  for (const name of startableNames) report({ kind: "masterStarted", name, tookMs: performance.now() - beganMs });

  throwIfDataLost(dataDir, file.spec, names);
  return started;
}

const CONNECT_TIMEOUT_MS = 30_000;
const CONNECT_POLL_MS = 500;

/**
 * Returns whether the cluster has a quorum. It waits while peer connections are still being opened, which takes a while
 * on a busy machine.
 */
async function hasQuorumOnceConnected(dataDir: string, report: Report<StartEvent>): Promise<boolean> {
  // Returns undefined while the answer is not known yet, which makes `pollUntil` try again.
  const checkQuorum = async (): Promise<boolean | undefined> => {
    const { quorum, members } = await observeLocalCluster(dataDir);
    if (hasQuorum(quorum)) return true;
    const isConnecting = findLinkProblems(members).some(({ kind }) => kind === "noConnection");
    return isConnecting ? undefined : false;
  };
  const firstResult = await checkQuorum();
  if (firstResult !== undefined) return firstResult;

  report({ kind: "connecting" });
  return (await pollUntil(CONNECT_TIMEOUT_MS, checkQuorum, CONNECT_POLL_MS)) ?? false;
}

const hasDataHere = (dataDir: string, name: string): boolean => hasTrimastWal(masterDirectory(dataDir, name));

/**
 * Filters out masters that were removed or run elsewhere. If the user listed the names explicitly, such a master
 * causes an error instead.
 */
export function selectLocalMembers(
  dataDir: string,
  { file: { spec }, members }: Pick<ClusterView, "file" | "members">,
  names: readonly string[],
  { hasExplicitNames }: { readonly hasExplicitNames: boolean },
): readonly string[] {
  const remoteNames = new Set(spec.masters.filter((m) => isRemoteMaster(dataDir, m)).map((m) => m.name));
  for (const { name, state } of members) if (state === "connected" && !hasDataHere(dataDir, name)) remoteNames.add(name);
  const remoteName = names.find((name) => remoteNames.has(name));
  if (hasExplicitNames && remoteName !== undefined) throw runsElsewhereError(remoteName);
  const removed = names.find((name) => isRemovedMaster(dataDir, name));
  if (hasExplicitNames && removed !== undefined)
    throw new OperationError("wrongMasterState", `${removed} was removed from the cluster, and cannot be started`, {
      fix: "trimast status",
    });
  return names.filter((name) => !isRemovedMaster(dataDir, name) && !remoteNames.has(name));
}

/** Starts the stopped components that run in separate processes. */
export async function startStoppedComponents(dataDir: string, started: StartedProcesses, report: Report<StartEvent>): Promise<void> {
  const file = requireClusterFile(dataDir);
  const running = new Set(listLiveProcesses(file).map(({ name }) => name));
  // Each plan describes how to launch the process of one component.
  for (const plan of processPlans(file).filter(({ name }) => !running.has(name))) {
    const { readyMessage } = plan;
    started.add(plan.name);
    await startComponent(dataDir, plan).then(
      () => report({ kind: "componentReady", text: readyMessage }),
      (error: Error) => {
        report({ kind: "warning", text: `${plan.component}: ${error.message}` });
        // A process that was not ready in time is still running, so it does not count as failed.
        if (!(error instanceof ProcessStartTimeoutError)) started.addFailed(plan.name);
      },
    );
  }
}

/**
 * Returns the settings with which masters are started. As a side effect, it saves a copy of the scheduler's configuration file in the
 * data directory. The returned spec uses that copy if the original file is missing.
 */
export const readStartSettings = async (dataDir: string, file: ClusterFile) => ({
  file,
  spec: await syncSchedulerConfigCopy(dataDir, file.spec),
});
