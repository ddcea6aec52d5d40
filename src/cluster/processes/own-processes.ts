import { closeSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { getProcessRef } from "../../lib/host/process/index.ts";
import { type Child, signalChild, startChild, waitForEnd } from "../../lib/host/programs/index.ts";
import type { ClusterFile, ComponentProcess } from "../directory/index.ts";
import {
  argumentsPath,
  controlSocketPath,
  isAlive,
  killGroup,
  listLiveProcesses,
  logPath,
  signal,
  updateClusterFile,
  updateClusterFileUnlessDiskFull,
} from "../directory/index.ts";
import { DIRECTORY_MODE, EXIT_POLL_MS, FILE_MODE, PROCESS_STOP_MS_MAX, READY_TIMEOUT_MS } from "../limits/index.ts";
import { kubeconfigPath } from "../pki/index.ts";
import { type ChildProcessComponent, COMPONENTS, type Component, OWN_PROCESSES, processName } from "../settings/index.ts";
import { confirmRecord, reportMastersReady } from "./child-start.ts";
import { containerNodeProcess } from "./container-nodes.ts";
import { ONE_ARENA, selectEngineFlags } from "./engine-settings.ts";
import { nodeGroupsOf, nodesPlan } from "./nodes.ts";
import type { ProcessArguments, ProcessMessage, ProcessPlan } from "./process-plan.ts";
import { programPath } from "./release.ts";
import { isDetached, openLog, releaseChild } from "./spawn.ts";

type Cluster = Pick<ClusterFile, "spec" | "addedNodes" | "removedNodes">;
/** Components that do not have exactly one process. */
const PLANS: Partial<Readonly<Record<ChildProcessComponent, (cluster: Cluster) => readonly ProcessPlan[]>>> = {
  "hollow nodes": (cluster) => nodeGroupsOf(cluster).map(nodesPlan),
  "container node": (cluster) => onePlan("container node", cluster).flatMap((plan) => nodePlans(plan, cluster)),
};
/** The first is as it was when there was only one. */
const nodePlans = (plan: ProcessPlan, { spec: { containerNodes = 1 } }: Cluster): readonly ProcessPlan[] =>
  Array.from({ length: containerNodes }, (_, i) => i + 1).map((number) => ({
    ...plan,
    name: containerNodeProcess(number),
    args: { ...plan.args, number },
    readyMessage: number === 1 ? plan.readyMessage : `container node ${number} started`,
  }));

/** The processes that belong to the cluster beside its masters. All of them use the API, so there are none without it. */
export function processPlans(cluster: Cluster): readonly ProcessPlan[] {
  if (cluster.spec.front === undefined) return [];
  return OWN_PROCESSES.flatMap((component) => PLANS[component]?.(cluster) ?? onePlan(component, cluster));
}

/** A component runs when the cluster's file asks for it by one of its keys; their values are its arguments. */
function onePlan(component: ChildProcessComponent, { spec }: Cluster): readonly ProcessPlan[] {
  const row: Component | undefined = COMPONENTS.find(({ name }) => name === component);
  const keys = row?.config ?? [];
  const args = Object.fromEntries(Object.entries(spec).filter(([key]) => keys.includes(key)));
  if (!(row?.runsFor ?? keys).some((key) => key in args)) return [];
  const startsBeforeApi = row?.startsEarly === true;
  return [
    {
      component,
      name: processName(component),
      args,
      readyMessage: `${component} started`,
      readyTimeoutMs: READY_TIMEOUT_MS,
      startsBeforeApi,
    },
  ];
}

/** The process was not ready in time, but it still runs and keeps trying. */
export class ProcessStartTimeoutError extends Error {
  override readonly name = "ProcessLate";
}

export interface StartedProcess {
  readonly pid: number;
  /** Rejects with the reason why the process cannot work, or with ProcessStartTimeoutError. */
  readonly ready: Promise<void>;
  /** Resolves when the process has ended, for whatever reason. */
  readonly ended: Promise<void>;
  stop(): void;
  /** Lets go of a daemon, so that this process can end. */
  release(): void;
}
export interface StartProcess {
  readonly dataDir: string;
  readonly plan: ProcessPlan;
  readonly attached: boolean;
  /** Its time to be ready begins when the masters are. Default: they are. */
  readonly masters?: Promise<unknown>;
}

interface Spawned {
  readonly dataDir: string;
  readonly name: string;
  /** Of the file with its arguments. */
  readonly path: string;
  readonly attached: boolean;
}
export function startProcess({ dataDir, plan, attached, masters = Promise.resolve() }: StartProcess): StartedProcess {
  const { component, name } = plan;
  const proof = getProcessRef(process.pid).startedAt === "" ? { socket: controlSocketPath(dataDir, name) } : {};
  const control = plan.nodes === undefined ? {} : { socket: controlSocketPath(dataDir, name) };
  const args: ProcessArguments = {
    component,
    kubeconfig: kubeconfigPath(dataDir),
    ...plan.args,
    attached,
    isSupervised: true,
    waitsForMasters: !plan.startsBeforeApi,
    ...proof,
    ...control,
  };
  if (args.socket !== undefined) mkdirSync(join(dataDir, name), { recursive: true, mode: DIRECTORY_MODE });
  const path = argumentsPath(dataDir, name);
  mkdirSync(dirname(path), { recursive: true, mode: DIRECTORY_MODE });
  writeFileSync(path, JSON.stringify(args), { mode: FILE_MODE });
  const child = spawnProcess({ dataDir, name, path, attached });
  const { pid } = child;
  if (pid !== undefined) {
    const entry: ComponentProcess = { ...getProcessRef(pid), name, ...plan.nodes, ...proof };
    try {
      updateClusterFile(dataDir, (now) => now && { ...now, nodes: [...listLiveProcesses(now), entry] });
    } catch (error) {
      // "down" would not find it.
      signalChild(child, "SIGKILL");
      throw error;
    }
    confirmRecord(child);
    masters.then(
      () => reportMastersReady(child),
      () => {},
    );
  }
  return {
    pid: pid ?? 0,
    ready: readyOf(child, plan, { log: logPath(dataDir, name), masters }),
    ended: waitForEnd(child),
    stop: () => signalChild(child, "SIGTERM"),
    release: () => releaseChild(child),
  };
}

/** Returns those that did not end by themselves. */
export async function endProcesses(ending: readonly ComponentProcess[]): Promise<readonly ComponentProcess[]> {
  for (const running of ending) for (const name of ["SIGTERM", "SIGCONT"] as const) signal(running, name);
  await untilGone(ending);
  const killed = ending.filter((running) => isAlive(running));
  for (const running of killed) signal(running, "SIGKILL");
  return killed;
}

/** Ends what a node's process left when it was killed. The node's log says why it cannot. */
export async function removeLeftoverPods(dataDir: string, plan: ProcessPlan): Promise<void> {
  const ending = startProcess({ dataDir, plan: { ...plan, args: { ...plan.args, endsPods: true } }, attached: false });
  try {
    await ending.ready;
    await ending.ended;
  } finally {
    ending.release();
    updateClusterFileUnlessDiskFull(dataDir, (file) => file && { ...file, nodes: listLiveProcesses(file) });
  }
}

/**
 * Ends these processes so that others can go on with what they carried. They are killed, because a node that is told to end shuts its pods down;
 * containers have groups of their own, and the next process finds them.
 */
export async function killNodesKeepingPods({ nodes = [] }: Pick<ClusterFile, "nodes">): Promise<void> {
  for (const running of nodes) killGroup(running);
  await untilGone(nodes);
}

async function untilGone(processes: readonly ComponentProcess[]): Promise<void> {
  const deadline = performance.now() + PROCESS_STOP_MS_MAX;
  while (processes.some((one) => isAlive(one)) && performance.now() < deadline) await sleep(EXIT_POLL_MS);
}

function spawnProcess({ dataDir, name, path, attached }: Spawned): Child {
  const log = openLog(dataDir, name);
  // The child has its own copy by the time the loop turns.
  setImmediate(() => closeSync(log));
  return startChild(process.execPath, [...selectEngineFlags(), programPath("component-process"), path], {
    stdio: ["ignore", log, log, "ipc"],
    detached: isDetached(attached),
    windowsHide: true,
    env: { ...ONE_ARENA, ...process.env },
  });
}

/** A process that cannot reach the API retries without end. After a while the wait ends with the last line of its log. */
function readyOf(
  child: Child,
  { component, readyTimeoutMs }: ProcessPlan,
  { log, masters }: { readonly log: string; readonly masters: Promise<unknown> },
): Promise<void> {
  return new Promise((resolve, reject) => {
    const late = (): void =>
      reject(new ProcessStartTimeoutError(`not ready within ${Math.round(readyTimeoutMs / 1_000)} s: ${lastLine(log)}`));
    let timer: NodeJS.Timeout | undefined;
    const count = (): void => {
      timer = setTimeout(late, readyTimeoutMs).unref();
    };
    // Without masters nothing waits for it.
    masters.then(count, () => {});
    child.on("message", (message: ProcessMessage) => {
      clearTimeout(timer);
      if (message.kind === "ready") resolve();
      else reject(new Error(message.message));
    });
    child.on("error", reject);
    child.on("exit", (code, by) => reject(new Error(`the process of ${component} ended with ${by ?? `code ${code}`}`)));
  });
}

function lastLine(file: string): string {
  try {
    return readFileSync(file, "utf8").trimEnd().split("\n").at(-1) || `see ${file}`;
  } catch {
    return `see ${file}`;
  }
}
