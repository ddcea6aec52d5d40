import { isHealthy } from "../../cluster/control/index.ts";
import { findLiveSupervisor, listLiveMasters, lockCommands } from "../../cluster/directory/index.ts";
import { type ClusterView, type MemberView, restoreSupervisor } from "../../cluster/members/index.ts";
import type { ContainerNode } from "../../cluster/processes/index.ts";
import { assertDefined } from "../../lib/base/index.ts";
import { OperationError, type Report } from "../base/index.ts";
import {
  restartNodes,
  type StartEvent,
  selectLocalMembers,
  settleRestoreBeforeStart,
  splitNodeAndMasterNames,
} from "../lifecycle/index.ts";
import { observeNodes } from "../observe/api/index.ts";
import { observeLocalCluster, observeWholeCluster, parseMasterNames, requireMasterName, StartedProcesses } from "../observe/index.ts";
import { type RestartedEvent, restartSequentially } from "./in-turn.ts";
import { explainInterruption, throwIfStoppedMeanwhile } from "./interruption.ts";
import { checkSettingsBeforeRestart, restartAllLocalNodes, restartLocalMasters, throwIfCannotStartLocally } from "./local.ts";
import { restartableMaster } from "./readiness.ts";
import { isRunByServices, prepareServiceRestart } from "./services.ts";
import { findWorkers } from "./workers.ts";

// Implements `trimast restart`. A master is a control-plane process with a store member. It is run either by a service manager such as
// systemd, or by the CLI itself, as after `trimast up`. Nodes either run next to the masters, or on separate worker machines.

export type RestartEvent = StartEvent | RestartedEvent | { readonly kind: "restartsDone"; readonly view: ClusterView };

export interface RestartOptions {
  readonly dataDir: string;
  /**
   * The names of masters and nodes. If it is empty, all processes of this directory are restarted or, with `rolling`,
   * those of the whole cluster.
   */
  readonly names: readonly string[];
  /** Restarts one master at a time, and only while the others have a quorum. */
  readonly rolling: boolean;
  readonly report: Report<RestartEvent>;
}

interface ClusterRestart extends Omit<RestartOptions, "names"> {
  readonly hasExplicitNames: boolean;
  /** The cluster's state before the first restart. Its `file` is cluster.json, with the settings and this machine's processes. */
  readonly view: ClusterView;
  /** The processes that this command starts. It fails if one of them exits. */
  readonly started: StartedProcesses;
  /** True if this command never stops all of the running masters of `up` at once. Only then can it recognize a `down`. */
  readonly leavesMasterRunning: boolean;
}

/** Restarts masters and nodes. They come back with the installed version, so a rolling restart of all of them upgrades the cluster. */
export async function restartCluster(options: RestartOptions): Promise<void> {
  // Two restarts at once would each take the other's stops for failures.
  const unlock = await lockCommands(options.dataDir, { scope: "restarts", report: options.report });
  await planAndRestart(options).finally(unlock);
}

async function planAndRestart({ dataDir, names, rolling, report }: RestartOptions): Promise<void> {
  await settleRestoreBeforeStart(dataDir, report);
  const view = await observeWholeCluster(dataDir);
  // This refuses a node that is too old to run with the restarted masters.
  await observeNodes(dataDir, view);
  const named = splitNodeAndMasterNames(dataDir, view.file, names);
  const hasExplicitNames = names.length > 0;
  const masters = hasExplicitNames
    ? named.masters.map((name) => findMaster(view, name))
    : view.members.filter((m) => m.state !== "removed");
  const usesServices = isRunByServices(dataDir, view);
  if (rolling || usesServices) masters.sort(byRestartOrder);

  const started = new StartedProcesses(dataDir);
  const running = listLiveMasters(view.file);
  const isSpared = ({ name }: { readonly name: string }): boolean => !masters.some((master) => master.name === name);
  const leavesMasterRunning = !usesServices && (running.some(isSpared) || (rolling && running.length > 1));
  const context: ClusterRestart = { dataDir, rolling, hasExplicitNames, view, started, report, leavesMasterRunning };
  const restartAll = async (): Promise<void> => {
    if (usesServices) await restartMastersThroughServices(masters, context);
    else await restartLocalProcesses(masters, named.nodes, context);
    // A rolling restart of the whole cluster ends with the nodes on the worker machines.
    if (rolling && !hasExplicitNames)
      await restartSequentially(await findWorkers(dataDir, view, report), { ...context, preservesQuorum: false });
    report({ kind: "restartsDone", view: await observeWholeCluster(dataDir) });
    started.throwIfAnyExited();
  };
  await restartAll().catch((error: unknown) => (leavesMasterRunning ? explainInterruption(dataDir, error) : Promise.reject(error)));
}

async function restartLocalProcesses(
  masters: readonly MemberView[],
  nodes: readonly ContainerNode[],
  context: ClusterRestart,
): Promise<void> {
  const { dataDir, hasExplicitNames, started, report } = context;
  await throwIfCannotStartLocally(dataDir);
  await restartMastersDirectly(masters, context);
  if (!hasExplicitNames) await restoreSharedSocket(context);
  started.add(...(await restartNodes(dataDir, nodes, report)));
  if (!hasExplicitNames) await restartAllLocalNodes(dataDir, started, report);
}

/** Masters that started while another process held the API's shared address lack its socket, and need a second restart. */
async function restoreSharedSocket(context: ClusterRestart): Promise<void> {
  const { file, members } = await observeLocalCluster(context.dataDir);
  const lacking = members.filter(({ status }) => status?.lacksSharedSocket === true);
  // A foreground `up` binds the address only when all of its masters have ended.
  if (!context.rolling || lacking.length === 0 || findLiveSupervisor(file) !== undefined) return;
  const names = lacking.map(({ name }) => name).join(", ");
  context.report({ kind: "warning", text: `${names} started without the socket of ${file.spec.front}: restarting once more` });
  await restartMastersDirectly(lacking.toSorted(byRestartOrder), context);
}

/** Asks each master to exit, so that its service starts it again. By default, only the masters of this machine are restarted. */
async function restartMastersThroughServices(masters: readonly MemberView[], context: ClusterRestart): Promise<void> {
  const { dataDir, rolling, hasExplicitNames, view } = context;
  const isOnThisMachine = ({ name }: MemberView): boolean => view.file.masters.some((local) => local.name === name);
  const targets = rolling || hasExplicitNames ? masters : masters.filter(isOnThisMachine);
  const processes = targets.map((master) => restartableMaster(dataDir, master, prepareServiceRestart(dataDir, master)));
  await restartSequentially(processes, { ...context, preservesQuorum: rolling || targets.length > 1 });
}

/** Stops and starts the masters' processes, which is possible only on this machine. */
async function restartMastersDirectly(masters: readonly MemberView[], context: ClusterRestart): Promise<void> {
  const { dataDir, rolling, view, started, report } = context;
  const names = selectLocalMasterNames(masters, context);
  await checkSettingsBeforeRestart(dataDir, view.file, names, report);
  if (names.length === 0) return;
  await restoreSupervisor(dataDir, report);

  const throwIfInterrupted = (): void => (context.leavesMasterRunning ? throwIfStoppedMeanwhile(dataDir) : undefined);
  const restart = (some: readonly string[]): Promise<void> => restartLocalMasters(dataDir, some, started, throwIfInterrupted);
  const oneByOne = names.map((name) => restartableMaster(dataDir, findMaster(view, name), () => restart([name])));
  const allAtOnce = { name: names.join(","), restart: () => restart(names) };
  await restartSequentially(rolling ? oneByOne : [allAtOnce], { ...context, preservesQuorum: rolling });
}

/** Skips the masters that are not configured to run on this machine. If the user has named such a master, this throws instead. */
function selectLocalMasterNames(masters: readonly MemberView[], { dataDir, hasExplicitNames, view }: ClusterRestart): readonly string[] {
  const { spec } = view.file;
  const isConfigured = (name: string): boolean => spec.masters.some((m) => m.name === name);
  const names = masters.map((m) => m.name).filter((name) => hasExplicitNames || isConfigured(name));
  return selectLocalMembers(dataDir, view, parseMasterNames(spec, names), { hasExplicitNames });
}

function findMaster({ members }: ClusterView, name: string): MemberView {
  const member = assertDefined(
    members.find((m) => m.name === requireMasterName({ masters: members }, name)),
    "a master that was found by name",
  );
  if (member.state === "removed") throw new OperationError("wrongMasterState", `${name} was removed from the cluster`);
  return member;
}

/**
 * Unreachable and unhealthy masters go first, because restarting them may strengthen the quorum.
 * The leader goes last, so that there is only one election.
 */
const RESTART_ORDER = ["unreachable", "unhealthy", "learner", "follower", "leader"];

const byRestartOrder = (a: MemberView, b: MemberView): number => restartPosition(a) - restartPosition(b);

function restartPosition({ status }: MemberView): number {
  if (status === undefined) return RESTART_ORDER.indexOf("unreachable");
  // A candidate in an election counts as unhealthy.
  const isStable = isHealthy(status) && RESTART_ORDER.includes(status.role);
  return RESTART_ORDER.indexOf(isStable ? status.role : "unhealthy");
}
