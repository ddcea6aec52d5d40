import { existsSync } from "node:fs";
import { isHealthy } from "../../cluster/control/index.js";
import {
  argumentsPath,
  detectClusterKind,
  findLiveSupervisor,
  isMachineDirectory,
  isNetworkedCluster,
  throwIfRestoreUnfinished,
} from "../../cluster/directory/index.js";
import { type ClusterView, type MemberView, restartMasters, STATUS_TIMEOUT_MS } from "../../cluster/members/index.js";
import { killNodesKeepingPods } from "../../cluster/processes/index.js";
import { advise, VERSION } from "../../cluster/settings/index.js";
import { findReady } from "../../kube/client/index.js";
import { assertDefined, omitUndefined } from "../../lib/base/index.js";
import { GRPC } from "../../store/etcd/api/index.js";
import { RemoteAdmin, RemoteError } from "../../store/etcd/rpc/client/index.js";
import { OperationError, type Report } from "../base/index.js";
import {
  readStartSettings,
  restartNodes,
  type StartEvent,
  selectLocalMembers,
  splitNodeAndMasterNames,
  startStoppedComponents,
  wrapMasterError,
} from "../lifecycle/index.js";
import { getApiUrl, readAdminClientOptions } from "../observe/api/index.js";
import {
  observeLocalCluster,
  observeWholeCluster,
  parseMasterNames,
  requireClusterFile,
  requireMasterName,
  StartedProcesses,
  throwIfOriginalIsRunning,
} from "../observe/index.js";
import { storedSettingsWarnings, validateNewlyReferencedFiles } from "../start/index.js";
import { tlsFor } from "../store-tls/index.js";
import { type Restartable, type RestartedEvent, restartSequentially } from "./in-turn.js";
import { findWorkers } from "./workers.js";

// Implements `trimast restart`. A master is a control-plane process with a store member. It is run either by a service manager such as
// systemd, or by the CLI itself, as after `trimast up`. Nodes either run next to the masters, or on separate worker machines.
//
// A `ClusterView` is the observed state of the cluster. Its `members` are the masters, and its `file` is the content of cluster.json in the
// data directory, which records the configuration (`spec`) and the masters that run on this machine (`masters`).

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

/** Restarts masters and nodes. They come back with the installed version, so a rolling restart of all of them upgrades the cluster. */
export async function restartCluster({ dataDir, names, rolling, report }: RestartOptions): Promise<void> {
  throwIfRestoreUnfinished(dataDir);
  const view = await observeWholeCluster(dataDir);
  const { file } = view;
  const { nodes, masters } = splitNodeAndMasterNames(dataDir, file, names);
  const hasExplicitNames = names.length > 0;
  const candidates = hasExplicitNames ? masters.map((name) => findMaster(view, name)) : view.members.filter((m) => m.state !== "removed");
  if (rolling || isRunByServices(dataDir, view)) candidates.sort((a, b) => restartPriority(a) - restartPriority(b));
  // Tracks the processes that this command starts, so that it can fail if one of them exits.
  const started = new StartedProcesses(dataDir);
  const context = { dataDir, started, report };
  if (isRunByServices(dataDir, view)) {
    // Each master is asked to exit, and its service starts it again. By default, only the masters of this machine are restarted.
    const targets = candidates.filter((m) => rolling || hasExplicitNames || file.masters.some((local) => local.name === m.name));
    await restartSequentially(
      targets.map((m) => asRestartable(dataDir, m, prepareServiceRestart(dataDir, m))),
      { ...context, preservesQuorum: rolling || targets.length > 1 },
    );
  } else {
    // The CLI stops and starts the processes itself, which it can only do on this machine.
    const configuredNames = candidates
      .map((m) => m.name)
      .filter((name) => hasExplicitNames || file.spec.masters.some((m) => m.name === name));
    const targets = selectLocalMembers(dataDir, file, parseMasterNames(file.spec, configuredNames), { hasExplicitNames });
    const { spec } = await readStartSettings(dataDir, file);
    // Validate the files that the settings refer to, because a master would not come back if one of them has become invalid since
    // startup. No previous settings are passed, so every file counts as new and is checked.
    if (targets.length > 0)
      await validateNewlyReferencedFiles(
        { ...spec, masters: spec.masters.filter((m) => targets.includes(m.name)) },
        /* previous */ undefined,
      );
    for (const text of await storedSettingsWarnings({ ...file, spec })) report({ kind: "warning", text });
    const oneByOne = targets.map((name) =>
      asRestartable(dataDir, findMaster(view, name), () => restartLocalMasters(dataDir, [name], started)),
    );
    const allAtOnce = { name: targets.join(","), restart: () => restartLocalMasters(dataDir, targets, started) };
    if (targets.length > 0) await restartSequentially(rolling ? oneByOne : [allAtOnce], { ...context, preservesQuorum: rolling });
    // Restart the nodes that the user has named or, if there are no names, all node processes of this machine.
    started.add(...(await restartNodes(dataDir, nodes, report)));
    if (!hasExplicitNames) await restartAllLocalNodes(dataDir, started, report);
  }
  // A rolling restart of the whole cluster ends with the nodes on the worker machines.
  if (rolling && !hasExplicitNames)
    await restartSequentially(await findWorkers(dataDir, view, report), { ...context, preservesQuorum: false });
  report({ kind: "restartsDone", view: await observeWholeCluster(dataDir) });
  started.throwIfAnyExited();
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
 * Orders the restarts. Unreachable and unhealthy masters go first, because restarting them may strengthen the quorum.
 * The leader goes last, so that there is only one election.
 */
function restartPriority({ status }: MemberView): number {
  if (status === undefined) return -2;
  return isHealthy(status) ? ["learner", "follower", "leader"].indexOf(status.role) : -1;
}

/**
 * Returns whether a service manager runs the masters. They must then be restarted through it, or there would be two
 * processes for one master.
 */
function isRunByServices(dataDir: string, { file, members }: ClusterView): boolean {
  // Trimast versions before 0.4.0 do not report whether a service runs them. However, the CLI saves an arguments file for each master
  // that it launches, so a running master without that file is assumed to be run by a service.
  const isRunByService = ({ name, state, status }: MemberView): boolean =>
    state === "running" && (status?.service !== undefined || !existsSync(argumentsPath(dataDir, name)));
  // A machine directory is a data directory that `trimast init` or `trimast join` has set up. A networked cluster has peer addresses other
  // than loopback, so it can span several machines.
  return isMachineDirectory(dataDir) || (isNetworkedCluster(file.spec) && members.some(isRunByService));
}

/**
 * Pairs the `restart` function of a master with a `progress` function, which is polled after the restart. `progress` returns:
 * - "silent" while the new process has not responded yet.
 * - "starting" while it responds but is not ready.
 * - `{ release }` once it is ready. This is the Trimast version that it runs, or null if it does not report one.
 *
 * A master is ready when it is healthy and serves the API. Without a quorum it cannot become healthy, so a response is then enough.
 */
function asRestartable(dataDir: string, memberBefore: MemberView, restart: () => Promise<void>): Restartable {
  const { name } = memberBefore;
  const progress: Restartable["progress"] = async (beganMs) => {
    const { file, members } = await observeWholeCluster(dataDir);
    const hasNoQuorum = !isHealthy(memberBefore.status) && !members.some((m) => isHealthy(m.status));
    const status = members.find((m) => m.name === name)?.status;
    // An uptime longer than the time since the restart began means that this is still the old process.
    if (status === undefined || status.upMs >= performance.now() - beganMs) return "silent";
    const api = getApiUrl(file.spec, memberBefore);
    const isApiReady = async (): Promise<boolean> =>
      api === undefined || (await findReady([api], readAdminClientOptions(dataDir))).ready !== undefined;
    const hasRecovered = hasNoQuorum || (isHealthy(status) && (await isApiReady()));
    return hasRecovered ? { release: status.version ?? null } : "starting";
  };
  return { name, restart, progress };
}

/** The manual of Trimast 0.3.0 had users write their own systemd unit. */
const LEGACY_UNIT_HINT = ". If you use the systemd unit from the 0.3.0 manual, run: systemctl restart trimast";

/**
 * Returns a function that makes the master exit, so that its service starts the installed version. If the master cannot
 * be restarted that way, this throws immediately, before any other master has been stopped.
 */
function prepareServiceRestart(dataDir: string, { name, status, clientUrl }: MemberView): () => Promise<void> {
  // `advise` returns the suggested fix for a problem. The advice depends on the cluster's kind, which is the name of the command that
  // set it up: for example, "init" for `trimast init`, and "master" for `trimast master`.
  if (status === undefined)
    throw new OperationError("wrongMasterState", `${name} does not answer: nothing was restarted`, {
      fix: `${advise("mastersDown", detectClusterKind(dataDir))}. If a master is permanently lost, trimast status shows what to do`,
    });
  if (status.service === undefined) {
    const clusterKind = isMachineDirectory(dataDir) ? "init" : "master";
    throw new OperationError("wrongMasterState", `${name} runs an earlier release, or is not run by a service: nothing was restarted`, {
      fix: `${advise("needsRestart", clusterKind)}, on one machine at a time${clusterKind === "init" ? "" : LEGACY_UNIT_HINT}`,
    });
  }
  return async () => {
    const tls = tlsFor({}, [clientUrl], { dataDir, file: requireClusterFile(dataDir) });
    const admin = new RemoteAdmin({ endpoints: [clientUrl], ignoreProxy: true, ...omitUndefined({ tls }) });
    await admin
      .restart({ deadlineMonotonicMs: performance.now() + 5 * STATUS_TIMEOUT_MS })
      .catch((error: Error) => Promise.reject(toRestartError(name, error)))
      .finally(() => admin.close());
  };
}

/** A master responds with FAILED_PRECONDITION, and keeps running, if its settings would prevent it from starting again. */
function toRestartError(name: string, error: Error): OperationError {
  if (!(error instanceof RemoteError && error.code === GRPC.failedPrecondition))
    return new OperationError("noResponse", `${name} did not accept the restart request: ${error.message}`);
  return new OperationError("startFailed", error.message, {
    fix: `correct that on the machine of ${name}, then repeat the command`,
    cause: error,
  });
}

async function restartLocalMasters(dataDir: string, names: readonly string[], started: StartedProcesses): Promise<void> {
  // If this directory is a copy of another cluster's, that cluster must not be running.
  throwIfOriginalIsRunning(dataDir);
  await wrapMasterError(dataDir, restartMasters(dataDir, await readStartSettings(dataDir, requireClusterFile(dataDir)), names));
  started.add(...names);
  // The supervisor is a `trimast up` that runs in the foreground.
  const supervisor = findLiveSupervisor(requireClusterFile(dataDir));
  if (supervisor !== undefined) await throwIfVersionDiffers(dataDir, names, supervisor.pid);
}

/**
 * Throws if a master came back with a different version. A foreground `trimast up` starts masters from its own
 * installation, which may differ from this command's.
 */
async function throwIfVersionDiffers(dataDir: string, names: readonly string[], supervisorPid: number): Promise<void> {
  const { members } = await observeLocalCluster(dataDir);
  const other = members.find(({ name, status }) => names.includes(name) && status !== undefined && status.version !== VERSION);
  if (other === undefined) return;
  const version = other.status?.version;
  const versionText = version === undefined ? "an older release" : `release ${version}`;
  throw new OperationError(
    "otherRelease",
    `trimast up (pid ${supervisorPid}) restarted ${other.name} with ${versionText}, but this command is from release ${VERSION}`,
  );
}

/** Restarts this machine's node processes, whose containers keep running. Does nothing if a foreground `trimast up` supervises them. */
async function restartAllLocalNodes(dataDir: string, started: StartedProcesses, report: Report<RestartEvent>): Promise<void> {
  const file = requireClusterFile(dataDir);
  if (findLiveSupervisor(file) !== undefined) return;
  // Kill them, because a graceful stop would shut their pods down. The new processes adopt the running containers.
  await killNodesKeepingPods(file);
  await startStoppedComponents(dataDir, started, report);
}
