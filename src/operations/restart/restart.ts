import { isHealthy } from "../../cluster/control/index.js";
import { throwIfRestoreUnfinished } from "../../cluster/directory/index.js";
import { type ClusterView, type MemberView, restoreSupervisor } from "../../cluster/members/index.js";
import { assertDefined } from "../../lib/base/index.js";
import { OperationError, type Report } from "../base/index.js";
import { restartNodes, type StartEvent, selectLocalMembers, splitNodeAndMasterNames } from "../lifecycle/index.js";
import { observeWholeCluster, parseMasterNames, requireMasterName, StartedProcesses } from "../observe/index.js";
import { type RestartedEvent, restartSequentially } from "./in-turn.js";
import { checkSettingsBeforeRestart, restartAllLocalNodes, restartLocalMasters } from "./local.js";
import { restartableMaster } from "./readiness.js";
import { isRunByServices, prepareServiceRestart } from "./services.js";
import { findWorkers } from "./workers.js";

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
}

/** Restarts masters and nodes. They come back with the installed version, so a rolling restart of all of them upgrades the cluster. */
export async function restartCluster({ dataDir, names, rolling, report }: RestartOptions): Promise<void> {
  throwIfRestoreUnfinished(dataDir);
  const view = await observeWholeCluster(dataDir);
  const named = splitNodeAndMasterNames(dataDir, view.file, names);
  const hasExplicitNames = names.length > 0;
  const masters = hasExplicitNames
    ? named.masters.map((name) => findMaster(view, name))
    : view.members.filter((m) => m.state !== "removed");
  const usesServices = isRunByServices(dataDir, view);
  if (rolling || usesServices) masters.sort((a, b) => restartPosition(a) - restartPosition(b));

  const started = new StartedProcesses(dataDir);
  const context: ClusterRestart = { dataDir, rolling, hasExplicitNames, view, started, report };
  if (usesServices) {
    await restartMastersThroughServices(masters, context);
  } else {
    await restartMastersDirectly(masters, context);
    started.add(...(await restartNodes(dataDir, named.nodes, report)));
    if (!hasExplicitNames) await restartAllLocalNodes(dataDir, started, report);
  }

  // A rolling restart of the whole cluster ends with the nodes on the worker machines.
  if (rolling && !hasExplicitNames)
    await restartSequentially(await findWorkers(dataDir, view, report), { ...context, preservesQuorum: false });
  report({ kind: "restartsDone", view: await observeWholeCluster(dataDir) });
  started.throwIfAnyExited();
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

  const oneByOne = names.map((name) =>
    restartableMaster(dataDir, findMaster(view, name), () => restartLocalMasters(dataDir, [name], started)),
  );
  const allAtOnce = { name: names.join(","), restart: () => restartLocalMasters(dataDir, names, started) };
  await restartSequentially(rolling ? oneByOne : [allAtOnce], { ...context, preservesQuorum: rolling });
}

/** Skips the masters that are not configured to run on this machine. If the user has named such a master, this throws instead. */
function selectLocalMasterNames(masters: readonly MemberView[], { dataDir, hasExplicitNames, view }: ClusterRestart): readonly string[] {
  const { spec } = view.file;
  const isConfigured = (name: string): boolean => spec.masters.some((m) => m.name === name);
  const names = masters.map((m) => m.name).filter((name) => hasExplicitNames || isConfigured(name));
  return selectLocalMembers(dataDir, view.file, parseMasterNames(spec, names), { hasExplicitNames });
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

function restartPosition({ status }: MemberView): number {
  if (status === undefined) return RESTART_ORDER.indexOf("unreachable");
  // A candidate in an election counts as unhealthy.
  const isStable = isHealthy(status) && RESTART_ORDER.includes(status.role);
  return RESTART_ORDER.indexOf(isStable ? status.role : "unhealthy");
}
