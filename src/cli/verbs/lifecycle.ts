import { existsSync, rmSync } from "node:fs";
import { join } from "node:path";
import { controlPost } from "../../cluster/control/index.js";
import {
  type ClusterFile,
  ClusterFileBroken,
  clusterFolder,
  clusterKindOf,
  controlSocketPath,
  findMasters,
  foreignFiles,
  hasLostData,
  isDoubtful,
  isElsewhere,
  isRemovedMaster,
  type LocalVolume,
  listVolumes,
  livingMasters,
  livingProcesses,
  livingSupervisor,
  localVolumes,
  MasterFailed,
  processState,
  readClusterFile,
  readMark,
  refuseLostData,
  refuseUnfinishedRestore,
  releaseName,
  removeOwned,
  signal,
  updateIfRoom,
  withoutSupervisor,
} from "../../cluster/directory/index.js";
import {
  EXIT_TIMEOUT_MS,
  endMasters,
  hasQuorum,
  linkTroubles,
  MasterEnded,
  MasterStuck,
  pause,
  pollUntil,
  startMasters,
} from "../../cluster/members/index.js";
import { ProcessLate, processPlans, startProcess } from "../../cluster/processes/index.js";
import { advise } from "../../cluster/settings/index.js";
import { escapeControls } from "../../lib/base/index.js";
import { stopProcesses } from "../../node/lifecycle/index.js";
import { clusterIn, endedAfterStart, masterNames, observe, refuseBesideOriginal, Started } from "../../operations/observe/index.js";
import { keepSchedulerConfig } from "../../operations/start/index.js";
import { isConfirmed } from "../confirm.js";
import { removeContext } from "../context/context.js";
import { CliError, EXIT, type ExitCode } from "../errors.js";
import { inDirectory } from "../hints.js";
import { apart, startThese } from "../nodes/container-nodes.js";
import type { Out } from "../out.js";
import { quorumLines } from "../printers.js";
import { ownDataDirOf } from "../resolve.js";
import { discardVolumes } from "../../operations/restore/index.js";
import { ok, warn } from "../style.js";
import { warnOfStored } from "../warnings.js";

export interface LifeFlags {
  readonly dataDir?: string;
  readonly all?: boolean;
  readonly rolling?: boolean;
  readonly yes?: boolean;
}

const dataDirIn = (flags: LifeFlags): string => ownDataDirOf(flags.dataDir, process.env);

// ---------------------------------------------------------------- start

/** Starts masters that are down: by `up` while it is attached, as daemons otherwise. */
export async function start(names: readonly string[], flags: LifeFlags, out: Out): Promise<ExitCode> {
  const dataDir = dataDirIn(flags);
  refuseUnfinishedRestore(dataDir);
  refuseBesideOriginal(dataDir);
  const file = clusterIn(dataDir);
  const alive = new Set(livingMasters(file).map((m) => m.name));
  const { nodes, masters } = apart(dataDir, file, names);
  const wanted = flags.all ? file.spec.masters.map((m) => m.name) : masterNames(file.spec, masters);
  if (wanted.length + nodes.length === 0)
    throw new CliError("TE0001", "start needs the name of a master or node, or --all", { fix: "trimast start --all" });
  for (const name of wanted) if (alive.has(name)) out.print(ok(out.style, `${name} is running already`));
  const missing = membersAmong(dataDir, file, wanted, { named: !flags.all }).filter((n) => !alive.has(n));
  const began = performance.now();
  const whole = missing.filter((name) => !hasLostData(dataDir, name));
  const from = await withConfig(dataDir, file);
  await warnOfStored({ ...file, spec: from.spec }, out);
  const started = new Started(dataDir);
  await explaining(dataDir, startMasters(dataDir, from, whole));
  started.add(...whole);
  started.check();
  for (const name of whole) out.print(ok(out.style, `${name} started   ${Math.round(performance.now() - began)} ms`));
  refuseLostData(dataDir, file.spec, missing);
  if (!flags.all) started.add(...(await startThese(dataDir, nodes, out)));
  if (flags.all && (await hasQuorumOnceConnected(dataDir, out))) await startWhatIsDown(dataDir, started, out);
  const view = await observe(dataDir);
  for (const line of quorumLines(out.style, view)) out.print(line);
  const next = view.members.some((m) => m.state === "down") ? advise("mastersDown", clusterKindOf(dataDir)) : "trimast status";
  if (!hasQuorum(view.quorum)) out.print(inDirectory(`    next: ${next}`, dataDir));
  started.check();
  return EXIT.done;
}

const CONNECT_MS_MAX = 30_000;
const CONNECT_POLL_MS = 500;

/** On a busy machine, masters answer here before they have links to each other. */
async function hasQuorumOnceConnected(dataDir: string, out: Out): Promise<boolean> {
  const decide = async (): Promise<{ readonly isThere: boolean } | undefined> => {
    const { quorum, members } = await observe(dataDir);
    const isConnecting = !hasQuorum(quorum) && linkTroubles(members).some(({ kind }) => kind === "noConnection");
    return isConnecting ? undefined : { isThere: hasQuorum(quorum) };
  };
  const first = await decide();
  if (first === undefined) out.print("    the masters are still connecting");
  return (first ?? (await pollUntil(CONNECT_MS_MAX, decide, CONNECT_POLL_MS)))?.isThere === true;
}

/** Without masters that were removed from the cluster, or run on other machines; with `named`, such a master is an error. */
export function membersAmong(
  dataDir: string,
  { spec }: ClusterFile,
  names: readonly string[],
  { named }: { readonly named: boolean },
): readonly string[] {
  const elsewhere = new Set(spec.masters.filter((m) => isElsewhere(dataDir, m)).map((m) => m.name));
  const away = names.find((name) => elsewhere.has(name));
  if (named && away !== undefined) throw new CliError("TE0203", `${away} runs on another machine`, { fix: "repeat the command there" });
  const removed = names.find((name) => isRemovedMaster(dataDir, name));
  if (named && removed !== undefined)
    throw new CliError("TE0203", `${removed} was removed from the cluster: it is no member that could run`, { fix: "trimast status" });
  return names.filter((name) => !isRemovedMaster(dataDir, name) && !elsewhere.has(name));
}

/** Components with processes of their own, after `down` or when these were killed. `up` starts its own while it is attached. */
export async function startWhatIsDown(dataDir: string, started: Started, out: Out): Promise<void> {
  const file = clusterIn(dataDir);
  if (livingSupervisor(file) !== undefined) return;
  const running = new Set(livingProcesses(file).map(({ name }) => name));
  for (const plan of processPlans(file).filter(({ name }) => !running.has(name))) {
    const component = startProcess({ dataDir, plan, attached: false });
    started.add(plan.name);
    await component.ready.then(
      () => out.print(ok(out.style, plan.ready)),
      (error: Error) => {
        out.complain(warn(out.errorStyle, `${plan.component}: ${error.message}`));
        if (!(error instanceof ProcessLate)) started.addFailed(plan.name);
      },
    );
    component.release();
  }
}

/** What the command line says of masters that do not start or end. */
function explained(dataDir: string, error: unknown): unknown {
  if (error instanceof MasterFailed && error.failure.refusal === undefined)
    return new CliError(error.failure.code === "locked" ? "TE0301" : "TE0104", error.message, {
      fix: `see ${dataDir}/logs/${error.master}.log`,
    });
  if (error instanceof MasterEnded) return endedAfterStart(dataDir, [error.master]);
  if (!(error instanceof MasterStuck)) return error;
  return error.during === "end"
    ? new CliError("TE0204", error.message)
    : new CliError("TE0402", error.message, { fix: `see ${dataDir}/logs` });
}
export const explaining = (dataDir: string, work: Promise<void>): Promise<void> =>
  work.catch((error: unknown) => {
    throw explained(dataDir, error);
  });
export const withConfig = async (dataDir: string, file: ClusterFile) => ({ file, spec: await keepSchedulerConfig(dataDir, file.spec) });

// ---------------------------------------------------------------- stop

/** Stops everything that runs in the directory; the data stays. */
export async function down(flags: LifeFlags, out: Out): Promise<ExitCode> {
  const dataDir = dataDirIn(flags);
  for (const line of doubtfulProcesses(readClusterFile(dataDir))) out.complain(warn(out.errorStyle, line));
  const stopped = await stopAll(dataDir);
  if (stopped === 0) out.print(ok(out.style, `nothing runs in ${dataDir}`));
  else out.print(ok(out.style, `${stopped} master${stopped === 1 ? "" : "s"} stopped, data kept in ${dataDir}`));
  out.print(inDirectory(`    next: ${advise("stopped", clusterKindOf(dataDir))}`, dataDir));
  return EXIT.done;
}

/** After a crash, other programs may have the numbers of the cluster's processes. Where the system cannot tell, they are left alone. */
function doubtfulProcesses(file: ClusterFile | undefined): readonly string[] {
  if (file === undefined) return [];
  const up = file.supervisor === undefined ? [] : [{ ...file.supervisor, name: "up" }];
  const end = process.platform === "win32" ? "taskkill /F /PID" : "kill";
  return [...file.masters, ...(file.nodes ?? []), ...up]
    .filter((entry) => isDoubtful(entry))
    .map(({ name, pid }) => `process ${pid} may be ${name} or another program: left alone. If it is Trimast's: ${end} ${pid}`);
}

async function stopAll(dataDir: string): Promise<number> {
  const file = readClusterFile(dataDir);
  if (!file) return 0;
  const masters = livingMasters(file);
  const supervisor = livingSupervisor(file);
  const processesEnded = stopProcesses(dataDir);
  if (supervisor) {
    const accepted = await controlPost(supervisor.socket, "/stop", {}).catch(() => undefined);
    const gone = accepted && (await pollUntil(EXIT_TIMEOUT_MS, () => (processState(supervisor) === "gone" ? true : undefined)));
    if (!gone) signal(supervisor, "SIGKILL");
  }
  const left = masters.filter((m) => processState(m) !== "gone");
  await explaining(dataDir, endMasters(dataDir, left, { transfer: false }));
  await processesEnded;
  updateIfRoom(dataDir, (f) => f && { ...withoutSupervisor(f), masters: [] });
  return masters.length;
}

/** Gone for good: data, logs, keys, remembered ports. What Trimast did not write stays, and then the directory too. */
export async function reset(flags: LifeFlags, out: Out): Promise<ExitCode> {
  const dataDir = dataDirIn(flags);
  const names = mastersIn(dataDir) ?? mastersOfRestore(dataDir);
  if (names === undefined) {
    out.print(ok(out.style, `no Trimast data in ${dataDir}`));
    return EXIT.done;
  }
  const volumes = localVolumes(dataDir);
  if (!flags.yes && !(await confirmed(dataDir, volumes))) {
    out.print(warn(out.style, "nothing was deleted"));
    return EXIT.failed;
  }
  const stopped = await stopAll(dataDir).catch((error: unknown) => {
    if (error instanceof ClusterFileBroken) return 0;
    throw error;
  });
  const how = stopped > 0 ? ` (${stopped} master${stopped === 1 ? "" : "s"} stopped)` : "";
  await deleteCluster(dataDir, { names, last: "cluster.json", how }, out);
  if (volumes.length > 0) out.print(ok(out.style, `deleted ${listVolumes(volumes)}`));
  out.print(inDirectory("    next: trimast up", dataDir));
  return EXIT.done;
}

interface Deletion {
  /** Of the masters whose folders are there. */
  readonly names: readonly string[];
  /** The file that goes last, by which a repeated command knows the directory. */
  readonly last: string;
  readonly how?: string;
}

/** After all processes of the directory have ended. */
export async function deleteCluster(dataDir: string, { names, last, how = "" }: Deletion, out: Out): Promise<void> {
  await removeNode(dataDir);
  await discardVolumes(dataDir, {});
  for (const { why, fix } of await removeContext(dataDir))
    out.complain(warn(out.errorStyle, `the context for kubectl may be left: ${why}\n    fix:  ${fix}`));
  releaseName(dataDir);
  // Those with long paths lie elsewhere.
  for (const name of [...names, "run"]) rmSync(controlSocketPath(dataDir, name), { force: true });
  const folder = clusterFolder(names);
  const left = removeOwned(dataDir, folder, last);
  const foreign = foreignFiles(dataDir, folder);
  if (left.length === 0) out.print(ok(out.style, `deleted ${dataDir}${how}`));
  else
    out.print(
      ok(
        out.style,
        `deleted the cluster in ${dataDir}${how}; kept what is not Trimast's: ${(foreign.length > 0 ? foreign : left).join(", ")}`,
      ),
    );
}

/** Removes the node that ran containers beside the masters. It needs a moment after them to end its pods. */
async function removeNode(dataDir: string): Promise<void> {
  const root = join(dataDir, "node");
  if (!existsSync(root)) return;
  const { removeNodes } = await import("../../node/containers/index.js");
  for (const deadline = performance.now() + NODE_ENDED_MS_MAX; !(await removeNodes(root)); await pause(NODE_POLL_MS))
    if (performance.now() > deadline)
      throw new CliError("TE0204", `containers still use ${root}: nothing was deleted`, {
        fix: "trimast reset --yes, when they have ended",
      });
}
const NODE_ENDED_MS_MAX = 30_000;
const NODE_POLL_MS = 200;

/** Names of the masters whose files are there; undefined without a cluster. */
function mastersIn(dataDir: string): readonly string[] | undefined {
  try {
    return readClusterFile(dataDir)?.spec.masters.map((m) => m.name);
  } catch (error) {
    if (!(error instanceof ClusterFileBroken)) throw error;
  }
  const masters = findMasters(dataDir);
  const living = masters.find((m) => m.process !== undefined);
  if (living) throw new CliError("TE0206", `${living.name} runs in ${dataDir}`, { fix: `kill ${living.process?.pid}, then again` });
  return masters.length === 0 ? undefined : masters.map((m) => m.name);
}

/** An interrupted restore has no cluster.json yet. */
function mastersOfRestore(dataDir: string): readonly string[] | undefined {
  const mark = readMark(dataDir);
  return typeof mark === "object" && !mark.members.includes(".") ? mark.members : undefined;
}

async function confirmed(dataDir: string, volumes: readonly LocalVolume[]): Promise<boolean> {
  const what = volumes.length === 0 ? dataDir : `${dataDir}, with ${listVolumes(volumes)}`;
  if (!process.stdin.isTTY) throw new CliError("TE0205", `reset deletes everything in ${what}`, { fix: "trimast reset --yes" });
  return isConfirmed(`delete everything in ${escapeControls(what)}?`);
}
