import { resolve } from "node:path";
import { watchForDirectoryRemoval } from "../../cluster/directory/index.js";
import * as CLUSTER_LIMITS from "../../cluster/limits/index.js";
import { Supervisor } from "../../cluster/processes/index.js";
import { buildProvenance } from "../../cluster/settings/index.js";
import { stopProcesses } from "../../node/lifecycle/index.js";
import { StartedProcesses } from "../observe/index.js";
import { Beside } from "./beside.js";
import { contextFor } from "./context.js";
import type { StopCluster, UpOptions, UpOutcome } from "./options.js";
import type { UpPlan } from "./plan.js";

/** Starts all processes of a stopped cluster. It resolves when they are ready or, if they are attached, when they have stopped. */
export async function launchCluster(plan: UpPlan, options: UpOptions): Promise<UpOutcome> {
  const { attached, restart, signal, report } = options;
  if (signal?.aborted) return "interrupted";
  const supervisor = new Supervisor({
    dataDir: plan.dataDir,
    cluster: plan.spec,
    origin: plan.origin,
    facts: { startedBy: "up", provenance: buildProvenance(plan.spec, plan) },
    attached,
    restart,
    onEvent: (event) => report({ kind: "supervisor", event }),
  });
  const ended = attached ? untilStopped(supervisor, options) : undefined;
  const names = plan.spec.masters.map((m) => m.name);
  await supervisor.prepareApi();
  supervisor.start(names);
  const started = new StartedProcesses(plan.dataDir);
  started.add(...supervisor.running);
  const isOver = (): boolean => ended?.stopping() === true;
  const masters = supervisor.ready(CLUSTER_LIMITS.READY_TIMEOUT_MS);
  const beside = new Beside(plan, { attached, restarts: restart, isOver, report, masters });
  // Loaded while the masters start.
  const reach = import("./reach-api.js");
  // While the masters load: `down` and `start` work from the first moment.
  const listening = ended && supervisor.listen(() => ended.stop("done"));
  try {
    beside.start("early");
    const ready = masters.then(async (unready) => {
      if (!isOver()) for (const name of unready) report({ kind: "warning", text: notLoaded(plan, name) });
      await (await reach).reachApi(plan.dataDir, plan.spec, isOver);
    });
    if (ended) await Promise.race([ready, ended.done]);
    else await ready;
  } catch (error) {
    await Promise.all([supervisor.stop(), beside.stop()]);
    throw error;
  }
  if (!isOver()) beside.start("others");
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
  await listening;
  watchForDirectoryRemoval(plan.dataDir, () => ended.stopping() || ended.stop("done"));
  report({ kind: "supervising", plan, supervisor, nodes, stop: ended.stop });
  return ended.done;
}

const notLoaded = ({ dataDir }: UpPlan, name: string): string =>
  `the API of ${name} is not ready; the other masters serve without it\n    log:  ${resolve(dataDir, "logs", `${name}.log`)}`;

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
