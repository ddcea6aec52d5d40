import { resolve } from "node:path";
import {
  listLiveProcesses,
  logPath,
  NotReadyInTime,
  readClusterFile,
  type Unlock,
  updateClusterFile,
  watchForDirectoryRemoval,
  withCommandLock,
} from "../../cluster/directory/index.ts";
import * as CLUSTER_LIMITS from "../../cluster/limits/index.ts";
import { findRetiredVoterProblems } from "../../cluster/members/index.ts";
import { prepareCertificates } from "../../cluster/pki/index.ts";
import {
  endProcesses,
  hasLiveMasters,
  killDetachedSupervisor,
  killNodesKeepingPods,
  processPlans,
  Supervisor,
  type SupervisorEvent,
} from "../../cluster/processes/index.ts";
import { buildProvenance } from "../../cluster/settings/index.ts";
import { stopProcesses } from "../../node/lifecycle/index.ts";
import { OperationError } from "../base/index.ts";
import { recallRetiredMaster } from "../lifecycle/index.ts";
import { observeLocalCluster, StartedProcesses } from "../observe/index.ts";
import { Beside } from "./beside.ts";
import { contextFor } from "./context.ts";
import { testUserLookup } from "./local-users.ts";
import type { StopCluster, UpOptions, UpOutcome } from "./options.ts";
import type { UpPlan } from "./plan.ts";

/**
 * Starts all processes of a stopped cluster. It resolves when they are ready or, if they are attached, when they have stopped. `unlock`
 * releases the command lock, as soon as other commands can find the masters and their supervisor.
 */
export async function launchCluster(plan: UpPlan, options: UpOptions, unlock: Unlock): Promise<UpOutcome> {
  const { dataDir, attached, restart, signal, report } = options;
  await endSurvivingComponents(plan);
  await testUserLookup(plan, options);
  if (signal?.aborted) return "interrupted";
  const onEvent = (event: SupervisorEvent): void => report({ kind: "supervisor", event });
  const supervisor = new Supervisor({ dataDir, cluster: plan.spec, attached, restart, onEvent });
  const ended = attached ? untilStopped(supervisor, options) : undefined;
  await spawnMasters(supervisor, plan);
  const isOver = (): boolean => ended?.stopping() === true;
  if (ended?.stopping()) return ended.done;
  const started = new StartedProcesses(dataDir);
  started.add(...supervisor.running);
  const masters = supervisor.ready(CLUSTER_LIMITS.READY_TIMEOUT_MS);
  const beside = new Beside(plan, { attached, restarts: restart, isOver, report, masters });
  // Loaded while the masters start.
  const reach = import("./reach-api.ts");
  const ready = masters.then(async (unready) => {
    if (!isOver()) for (const name of unready) report({ kind: "warning", text: notLoaded(plan, name) });
    await (await reach).reachApi(dataDir, plan.spec, () => isOver() || supervisor.running.length === 0);
  });
  // A failure is handled below, after the handover.
  ready.catch(() => {});
  try {
    beside.start();
    if (ended) await supervisor.listen(() => ended.stop("done"), beside.routes);
    else await supervisor.handOver().then((failure) => failure && report({ kind: "warning", text: failure }));
    unlock();
    await (ended ? Promise.race([ready, ended.done]) : ready);
  } catch (error) {
    unlock();
    const failure = error instanceof NotReadyInTime ? await explainMissingLeader(dataDir, error) : error;
    await Promise.all([supervisor.stop(), beside.stop()]);
    if (!attached)
      await withCommandLock(dataDir, () => (hasLiveMasters(dataDir) ? undefined : killDetachedSupervisor(readClusterFile(dataDir))));
    throw failure;
  }
  // Meanwhile another command may have stopped a detached cluster, or its masters may have failed.
  if (!attached)
    await withCommandLock(dataDir, () => (hasLiveMasters(dataDir) ? undefined : beside.stop().then(() => started.throwIfAnyExited())));
  const readyMs = performance.now();
  if (!ended?.stopping()) report({ kind: "ready", plan, supervisor, readyMs, context: await contextFor(plan, options) });
  if (!ended) {
    const isReady = await beside.ready().then(
      () => true,
      (error: Error) => report({ kind: "warning", text: error.message }),
    );
    beside.release();
    supervisor.release();
    started.add(...beside.names);
    started.throwIfAnyExited();
    return isReady ? "done" : "notReady";
  }
  const nodes = beside.ready();
  nodes.then(
    () => {
      for (const text of beside.text) report({ kind: "componentReady", text });
    },
    (error: Error) => ended.stopping() || report({ kind: "warning", text: error.message }),
  );
  watchForDirectoryRemoval(plan.dataDir, () => ended.stopping() || ended.stop("done"));
  report({ kind: "supervising", plan, supervisor, nodes, stop: ended.stop });
  return ended.done;
}

/** Only running masters know why they have no leader, and a failed `up` stops them before the user can run `status`. */
async function explainMissingLeader(dataDir: string, error: NotReadyInTime): Promise<Error> {
  const view = await observeLocalCluster(dataDir).catch(() => undefined);
  const [problem] = view === undefined ? [] : findRetiredVoterProblems(view, "up");
  return problem === undefined ? error : new OperationError("noQuorum", problem.what, { fix: problem.fix });
}

/** Nodes outlive masters that were killed. They are replaced, because the settings may have changed, and they must not run twice. */
async function endSurvivingComponents({ dataDir, spec }: UpPlan): Promise<void> {
  const file = readClusterFile(dataDir);
  if (file === undefined) return;
  const planned = processPlans({ ...file, spec }).map(({ name }) => name);
  await killNodesKeepingPods({ nodes: listLiveProcesses(file).filter(({ name }) => planned.includes(name)) });
  await endProcesses(listLiveProcesses(file));
}

/** The settings are stored while the masters load, and before the first of them can ask to be recorded. */
async function spawnMasters(supervisor: Supervisor, plan: UpPlan): Promise<void> {
  const { dataDir, spec, origin } = plan;
  prepareCertificates(dataDir, spec, spec.masters);
  const names = spec.masters.map((m) => m.name);
  try {
    await supervisor.start(names);
    // The store keeps the release of Kubernetes. In the file it would outlive a later choice, and make 0.10.0 refuse a rollback.
    const { kubernetes: _choice, ...storedSpec } = spec;
    const provenance = buildProvenance(storedSpec, plan);
    const started = { spec: storedSpec, origin, startedBy: "up", provenance } as const;
    updateClusterFile(dataDir, (before) => ({ formatVersion: 1, masters: [], ...before, ...started }));
    if (supervisor.running.length === 1 && names.length > 1) {
      await supervisor.recorded();
      await supervisor.start(await recallRetiredMaster(dataDir, names));
    }
  } catch (error) {
    await supervisor.stop();
    throw error;
  }
}

const notLoaded = ({ dataDir }: UpPlan, name: string): string =>
  `the API of ${name} is not ready; the other masters serve without it\n    log:  ${resolve(logPath(dataDir, name))}`;

interface Ended {
  readonly done: Promise<UpOutcome>;
  readonly stop: StopCluster;
  stopping(): boolean;
}

function untilStopped(supervisor: Supervisor, { dataDir, signal, report }: UpOptions): Ended {
  let stopping = false;
  let resolveDone: (outcome: UpOutcome) => void = () => {};
  const done = new Promise<UpOutcome>((r) => {
    resolveDone = r;
  });
  const stop: StopCluster = (outcome) => {
    if (stopping) {
      supervisor.killAll();
      if (outcome === "interrupted") report({ kind: "killed" });
      return;
    }
    stopping = true;
    const began = performance.now();
    void Promise.all([supervisor.stop(), stopProcesses(dataDir)]).then(([count]) => {
      report({ kind: "stopped", masters: count, tookMs: performance.now() - began });
      resolveDone(outcome);
    });
  };
  report({ kind: "stoppable", stop });
  signal?.addEventListener("abort", () => stopping || stop("done"));
  return { done, stop, stopping: () => stopping };
}
