import {
  type ClusterFile,
  hasLostData,
  isElsewhere,
  isRemovedMaster,
  livingMasters,
  livingProcesses,
  livingSupervisor,
  refuseLostData,
  refuseUnfinishedRestore,
} from "../../cluster/directory/index.js";
import { type ClusterView, hasQuorum, linkTroubles, pollUntil, startMasters } from "../../cluster/members/index.js";
import { ProcessLate, processPlans, startProcess } from "../../cluster/processes/index.js";
import { OperationError, type Report, type Warning } from "../base/index.js";
import { clusterIn, masterNames, observe, refuseIfOriginalRuns, Started } from "../observe/index.js";
import { keepSchedulerConfig, storedWarnings } from "../start/index.js";
import { explainMasterFailure } from "./master-errors.js";
import { type NodeEvent, splitNames, startNodes } from "./nodes.js";

export type StartEvent =
  | Warning
  | NodeEvent
  | { readonly kind: "masterStarted"; readonly name: string; readonly tookMs: number }
  | { readonly kind: "connecting" }
  | { readonly kind: "componentReady"; readonly text: string }
  /** This is an event and not the result, because the state is of use also if a process turns out to have ended. */
  | { readonly kind: "startsDone"; readonly view: ClusterView };

export interface StartOptions {
  readonly dataDir: string;
  /** The names of masters and nodes. */
  readonly names: readonly string[];
  readonly all: boolean;
  readonly report: Report<StartEvent>;
}

/** Starts what is down, with the recorded settings. An attached `up` becomes the masters' parent; otherwise they run as daemons. */
export async function startCluster({ dataDir, names, all, report }: StartOptions): Promise<void> {
  refuseUnfinishedRestore(dataDir);
  refuseIfOriginalRuns(dataDir);
  const file = clusterIn(dataDir);
  const alive = new Set(livingMasters(file).map((m) => m.name));
  const { nodes, masters } = splitNames(dataDir, file, names);
  const requested = all ? file.spec.masters.map((m) => m.name) : masterNames(file.spec, masters);
  if (requested.length + nodes.length === 0)
    throw new OperationError("usage", "start needs the name of a master or node, or --all", { fix: "trimast start --all" });
  for (const name of requested) if (alive.has(name)) report({ kind: "alreadyRunning", name });
  const stoppedNames = selectLocalMembers(dataDir, file, requested, { named: !all }).filter((n) => !alive.has(n));
  const beganMs = performance.now();
  const withData = stoppedNames.filter((name) => !hasLostData(dataDir, name));
  const startSettings = await readStartSettings(dataDir, file);
  for (const text of await storedWarnings({ ...file, spec: startSettings.spec })) report({ kind: "warning", text });
  const started = new Started(dataDir);
  await explainMasterFailure(dataDir, startMasters(dataDir, startSettings, withData));
  started.add(...withData);
  started.check();
  for (const name of withData) report({ kind: "masterStarted", name, tookMs: performance.now() - beganMs });
  refuseLostData(dataDir, file.spec, stoppedNames);
  if (!all) started.add(...(await startNodes(dataDir, nodes, report)));
  if (all && (await hasQuorumOnceConnected(dataDir, report))) await startStoppedComponents(dataDir, started, report);
  report({ kind: "startsDone", view: await observe(dataDir) });
  started.check();
}

const CONNECT_MS_MAX = 30_000;
const CONNECT_POLL_MS = 500;

/** On a busy machine, masters answer here before they have links to each other. */
async function hasQuorumOnceConnected(dataDir: string, report: Report<StartEvent>): Promise<boolean> {
  const checkQuorum = async (): Promise<{ readonly hasQuorum: boolean } | undefined> => {
    const { quorum, members } = await observe(dataDir);
    const isConnecting = !hasQuorum(quorum) && linkTroubles(members).some(({ kind }) => kind === "noConnection");
    return isConnecting ? undefined : { hasQuorum: hasQuorum(quorum) };
  };
  const first = await checkQuorum();
  if (first === undefined) report({ kind: "connecting" });
  return (first ?? (await pollUntil(CONNECT_MS_MAX, checkQuorum, CONNECT_POLL_MS)))?.hasQuorum === true;
}

/** Leaves out masters that were removed or run on other machines. If the user has `named` such a master, it throws. */
export function selectLocalMembers(
  dataDir: string,
  { spec }: ClusterFile,
  names: readonly string[],
  { named }: { readonly named: boolean },
): readonly string[] {
  const elsewhere = new Set(spec.masters.filter((m) => isElsewhere(dataDir, m)).map((m) => m.name));
  const remoteName = names.find((name) => elsewhere.has(name));
  if (named && remoteName !== undefined)
    throw new OperationError("wrongMasterState", `${remoteName} runs on another machine`, { fix: "repeat the command there" });
  const removed = names.find((name) => isRemovedMaster(dataDir, name));
  if (named && removed !== undefined)
    throw new OperationError("wrongMasterState", `${removed} was removed from the cluster: it is no member that could run`, {
      fix: "trimast status",
    });
  return names.filter((name) => !isRemovedMaster(dataDir, name) && !elsewhere.has(name));
}

/** Starts the components that have processes of their own and are down. An attached `up` does that itself. */
export async function startStoppedComponents(dataDir: string, started: Started, report: Report<StartEvent>): Promise<void> {
  const file = clusterIn(dataDir);
  if (livingSupervisor(file) !== undefined) return;
  const running = new Set(livingProcesses(file).map(({ name }) => name));
  for (const plan of processPlans(file).filter(({ name }) => !running.has(name))) {
    const component = startProcess({ dataDir, plan, attached: false });
    started.add(plan.name);
    await component.ready.then(
      () => report({ kind: "componentReady", text: plan.ready }),
      (error: Error) => {
        report({ kind: "warning", text: `${plan.component}: ${error.message}` });
        if (!(error instanceof ProcessLate)) started.addFailed(plan.name);
      },
    );
    component.release();
  }
}

export const readStartSettings = async (dataDir: string, file: ClusterFile) => ({
  file,
  spec: await keepSchedulerConfig(dataDir, file.spec),
});
