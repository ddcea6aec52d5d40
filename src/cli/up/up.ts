import { resolve } from "node:path";
import { addContext, type Context } from "../../cluster/context/index.js";
import {
  type ClusterFile,
  claimName,
  detectClusterKind,
  findLiveSupervisor,
  formatNodeRange,
  getClusterNameOfDirectory,
  isRemovedMaster,
  listLiveMasters,
  MasterFailed,
  masterDirectory,
  readClusterFile,
  throwIfDataLost,
  throwIfRestoreUnfinished,
  watchForDirectoryRemoval,
} from "../../cluster/directory/index.js";
import * as CLUSTER_LIMITS from "../../cluster/limits/index.js";
import { hasQuorum, verdictOf } from "../../cluster/members/index.js";
import { kubeconfigPath } from "../../cluster/pki/index.js";
import { dashboardLink, forgetNodeGroups, Supervisor } from "../../cluster/processes/index.js";
import { buildProvenance, isOpenToAll, resolveFix, VERSION } from "../../cluster/settings/index.js";
import { stopProcesses } from "../../node/lifecycle/index.js";
import { observeLocalCluster, StartedProcesses } from "../../operations/observe/index.js";
import {
  prepareUndo,
  readSchedulerWarnings,
  readStoredCluster,
  syncSchedulerConfigCopy,
  throwIfDiskFull,
  throwIfUnrelatedFiles,
} from "../../operations/start/index.js";
import { CliError, EXIT, type ExitCode, toCliError } from "../errors.js";
import { addDataDirToHint, shellQuote } from "../hints.js";
import { changeNumber, startMissing } from "../nodes/container-nodes.js";
import type { Out } from "../out.js";
import { readyBlock } from "../printers.js";
import { resolveNonServiceDataDir } from "../resolve.js";
import { hasConfigOrMastersOption, readSettingFlags } from "../settings.js";
import { bad, ok, warn } from "../style.js";
import { printStoredWarnings, printWarnings } from "../warnings.js";
import { Beside } from "./beside.js";
import { bindKeys } from "./hot-keys.js";
import { assertPortsAvailable, checkFlags, findPendingSettings, planUp, type UpFlags, type UpPlan } from "./plan.js";
import { createReport, type Report } from "./report.js";
import { alreadyRunningText, observeSettled, startDownMasters } from "./running.js";

/** A program that runs `up` in its own process, and stops it through `signal` instead of an OS signal. */
export interface UpOwner {
  readonly signal: AbortSignal;
  /** Called when the masters serve. `nodes` settles when the nodes have joined. */
  joined(nodes: Promise<void>): void;
}

/** Starts every master and stays with them; with --detach it leaves when they are ready. */
export async function up(typed: UpFlags, out: Out, owner?: UpOwner): Promise<ExitCode> {
  checkFlags(typed);
  const dataDir = resolveNonServiceDataDir(typed.dataDir, process.env);
  // Clusters with names run side by side.
  const flags = getClusterNameOfDirectory(dataDir) === undefined ? typed : { ...typed, ports: "auto" };
  throwIfRestoreUnfinished(dataDir);
  const before = readStoredCluster(dataDir, hasConfigOrMastersOption(flags));
  if (before && (findLiveSupervisor(before) || listLiveMasters(before).length > 0)) return alreadyRuns(dataDir, before, flags, out);
  throwIfDiskFull(dataDir);
  const planned = await planUp(dataDir, before, flags);
  if (before === undefined) throwIfUnrelatedFiles(dataDir, planned.spec);
  throwIfDataLost(
    dataDir,
    planned.spec,
    planned.spec.masters.map((m) => m.name),
  );
  await assertPortsAvailable(planned, before);
  const plan = {
    ...planned,
    spec: await syncSchedulerConfigCopy(dataDir, { ...planned.spec, name: claimName(dataDir, planned.spec.name) }),
  };
  if (plan.origins.nodes === "flag") onlyThese(plan, out);
  await warnOfSettings(plan, out);
  const undo = before === undefined ? prepareUndo(dataDir, plan.spec) : undefined;
  return run(plan, flags, out, owner).catch((error: unknown) => {
    // What such a start wrote would keep the right configuration out.
    if (error instanceof CliError && error.code === "TE0105") undo?.();
    throw error;
  });
}

async function warnOfSettings({ dataDir, spec, warnings }: UpPlan, out: Out): Promise<void> {
  const { schedulerConfig, ...others } = spec;
  printWarnings([...warnings, ...(await readSchedulerWarnings(schedulerConfig))], out);
  await printStoredWarnings({ spec: others, addedNodes: readClusterFile(dataDir)?.addedNodes ?? [] }, out);
}

/** --nodes says how many there are: scripts that add others after each start must not find those of the last time too. */
function onlyThese({ dataDir, spec }: UpPlan, out: Out): void {
  for (const group of forgetNodeGroups(dataDir))
    out.complain(warn(out.errorStyle, `${formatNodeRange(group)} do not come back: --nodes ${spec.nodes ?? 0} names all that start`));
}

async function alreadyRuns(dataDir: string, file: ClusterFile, flags: UpFlags, out: Out): Promise<ExitCode> {
  await contextFor({ dataDir, spec: { ...file.spec, name: claimName(dataDir, file.spec.name) } }, flags, out);
  await warnOfPendingSettings(dataDir, file, flags, out);
  const quiet = flags.json ? { ...out, print: () => {} } : out;
  await startDownMasters(dataDir, quiet);
  const settled = await observeSettled(dataDir);
  const isLeaderless = hasQuorum(settled.quorum) && settled.quorum.leader === null;
  const hasLostQuorum = isLeaderless || ["noQuorum", "stopped"].includes(verdictOf(settled));
  if (!hasLostQuorum) await changeNumber(dataDir, file, readSettingFlags(flags).containerNodes, quiet);
  const hasNodes = !hasLostQuorum && (await startMissing(dataDir, quiet));
  const view = await observeLocalCluster(dataDir);
  const { up: members, leader } = view.quorum;
  out.print(flags.json ? JSON.stringify({ event: "alreadyRunning", members, leader }) : alreadyRunningText(out.style, view));
  if (hasLostQuorum) return EXIT.quorumLost;
  return hasNodes ? EXIT.done : EXIT.notReady;
}

async function warnOfPendingSettings(dataDir: string, file: ClusterFile, flags: UpFlags, out: Out): Promise<void> {
  const complain = (what: string, fix: string): void =>
    out.complain(warn(out.errorStyle, `${what}   fix: ${addDataDirToHint(fix, dataDir)}`));
  try {
    const pending = await findPendingSettings(file, flags);
    if (pending.length > 0)
      complain(`${pending.join(", ")}: nothing changes while the cluster runs`, "trimast down, then repeat the command");
  } catch (error) {
    // Stopping the cluster would not help, because the next start would refuse these settings.
    const { message, fix } = toCliError(error);
    complain(
      `${flags.masters === undefined ? "the settings" : "--masters"} cannot be applied: ${message}`,
      resolveFix(fix, detectClusterKind(dataDir)),
    );
  }
}

// ---------------------------------------------------------------- running

async function run(plan: UpPlan, flags: UpFlags, out: Out, owner: UpOwner | undefined): Promise<ExitCode> {
  if (owner?.signal.aborted) return EXIT.interrupted;
  const attached = flags.detach !== true;
  const report = createReport(out, { json: flags.json === true, dataDir: plan.dataDir });
  const supervisor = new Supervisor({
    dataDir: plan.dataDir,
    cluster: plan.spec,
    origin: plan.origin,
    facts: { startedBy: "up", provenance: buildProvenance(plan.spec, plan) },
    attached,
    restart: flags.restart === true,
    onEvent: report.event,
  });
  const ended = attached ? untilStopped(supervisor, plan, { out, report, owner }) : undefined;
  const names = plan.spec.masters.map((m) => m.name);
  await supervisor.prepareApi();
  supervisor.start(names);
  const started = new StartedProcesses(plan.dataDir);
  started.add(...supervisor.running);
  const isOver = (): boolean => ended?.stopping() === true;
  const masters = supervisor.ready(CLUSTER_LIMITS.READY_TIMEOUT_MS);
  const beside = new Beside(plan, { attached, restarts: flags.restart === true, isOver, out, masters });
  // Loaded while the masters start.
  const reach = import("./reach-api.js");
  // While the masters load: `down` and `start` work from the first moment.
  const listening = ended && supervisor.listen(() => ended.stop("down"));
  try {
    beside.start("early");
    const ready = masters.then(async (unready) => {
      if (!isOver()) for (const name of unready) out.complain(warn(out.errorStyle, notLoaded(plan, name)));
      await (await reach).reachApi(plan.dataDir, plan.spec, isOver);
    });
    if (ended) await Promise.race([ready, ended.done]);
    else await ready;
  } catch (error) {
    await Promise.all([supervisor.stop(), beside.stop()]);
    throw explain(error, plan);
  }
  if (!isOver()) beside.start("others");
  const readyMs = performance.now();
  if (!ended?.stopping()) announce(plan, flags, { supervisor, report, readyMs, context: await contextFor(plan, flags, out) });
  if (!ended) {
    const isReady = await beside.ready().then(
      () => true,
      (error: Error) => out.complain(warn(out.errorStyle, error.message)),
    );
    beside.release();
    supervisor.release();
    started.add(...beside.names);
    started.throwIfAnyExited();
    return isReady ? EXIT.done : EXIT.notReady;
  }
  beside.ready().then(
    () => {
      if (!flags.json) for (const line of beside.text) out.print(ok(out.style, line));
    },
    (error: Error) => ended.stopping() || out.complain(warn(out.errorStyle, error.message)),
  );
  await listening;
  owner?.joined(beside.ready());
  watchForDirectoryRemoval(plan.dataDir, () => ended.stopping() || ended.stop("down"));
  if (!flags.json) bindKeys({ supervisor, plan, out, report, quit: () => ended.stop("quit") });
  return ended.done;
}

const notLoaded = ({ dataDir }: UpPlan, name: string): string =>
  `the API of ${name} is not ready; the other masters serve without it\n    log:  ${resolve(dataDir, "logs", `${name}.log`)}`;

/** Where kubectl finds the cluster without further ado. The name of its context; undefined where it got none. */
async function contextFor({ dataDir, spec }: Pick<UpPlan, "dataDir" | "spec">, flags: UpFlags, out: Out): Promise<Context | undefined> {
  if (flags.context === false) return undefined;
  const outcome = await addContext(dataDir, spec);
  if (outcome.kind === "left")
    out.complain(warn(out.errorStyle, `no context for kubectl: ${outcome.why}. It stays as it is\n    fix:  ${outcome.fix}`));
  if (outcome.kind === "there" && outcome.wasOpen)
    out.complain(
      warn(out.errorStyle, `${outcome.file} was readable by every user: it holds the cluster's key, so now only its owner reads it`),
    );
  return outcome.kind === "there" ? outcome : undefined;
}

interface Ready {
  readonly supervisor: Supervisor;
  readonly report: Report;
  /** When the API answered. */
  readonly readyMs: number;
  readonly context: Context | undefined;
}
function announce(plan: UpPlan, flags: UpFlags, { supervisor, report, readyMs, context }: Ready): void {
  const { name, term } = supervisor.leader;
  const members = plan.spec.masters.filter((m) => !isRemovedMaster(plan.dataDir, m.name));
  const clientUrls = members.flatMap((m) => m.advertiseClientUrls.slice(0, 1));
  const pids = supervisor.running.map((n) => [n, supervisor.pidOf(n) ?? 0] as const);
  const { front } = plan.spec;
  const api = front === undefined ? {} : { api: { url: front, kubeconfig: resolve(kubeconfigPath(plan.dataDir)) } };
  const link = dashboardLink(plan.dataDir);
  const isOpen = isOpenToAll(plan.spec.masters, process.platform);
  const facts = {
    version: VERSION,
    dataDir: plan.dataDir,
    readyMs,
    clientUrls,
    isOpen,
    ...api,
    ...(context === undefined ? {} : { context: { name: context.name, file: context.file, isCurrent: context.isCurrent } }),
    ...(link === undefined ? {} : { dashboard: link }),
    leader: name,
    term,
    pids,
  };
  report.ready(facts, (out) => readyBlock(out.style, { ...facts, keys: process.stdin.isTTY === true, detached: flags.detach === true }));
}

function explain(error: unknown, plan: UpPlan): CliError {
  const cliError = toCliError(error);
  if (!(error instanceof MasterFailed) || error.failure.refusal !== undefined) return cliError;
  const log = resolve(plan.dataDir, "logs", `${error.master}.log`);
  if (cliError.code === "TE0301") return cliError;
  if (cliError.code === "TE0105") return new CliError("TE0105", `${masterDirectory(plan.dataDir, error.master)}: ${error.failure.message}`);
  const alone = cliError.code === "TE0108" && plan.spec.masters.length === 1;
  const fix = alone ? fixAlone(plan.dataDir) : cliError.fix;
  return new CliError(cliError.code, `${error.message}\nlog: ${log}`, { fix });
}

/** For a cluster with one master, which has the only copy of the data. */
const fixAlone = (dataDir: string): string =>
  `restore the last backup: trimast snapshot restore FILE --data-dir NEW --from ${shellQuote(dataDir)}; keep ${shellQuote(dataDir)} until it runs`;

interface Ended {
  readonly done: Promise<ExitCode>;
  stop(why: "signal" | "down" | "quit"): void;
  stopping(): boolean;
}

interface Around {
  readonly out: Out;
  readonly report: Report;
  readonly owner: UpOwner | undefined;
}

/** Ctrl-C stops in order; a second one kills. */
function untilStopped(supervisor: Supervisor, plan: UpPlan, { out, report, owner }: Around): Ended {
  let stopping = false;
  let resolveDone: (code: ExitCode) => void = () => {};
  const done = new Promise<ExitCode>((r) => {
    resolveDone = r;
  });
  const stop = (why: "signal" | "down" | "quit"): void => {
    if (stopping) {
      supervisor.killAll();
      if (why === "signal") out.complain(bad(out.errorStyle, "killed"));
      return;
    }
    stopping = true;
    const began = performance.now();
    void Promise.all([supervisor.stop(), stopProcesses(plan.dataDir)]).then(([count]) => {
      report.stopped(count, plan.dataDir, performance.now() - began);
      resolveDone(why === "signal" ? EXIT.interrupted : EXIT.done);
    });
  };
  if (owner === undefined) for (const name of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(name, () => stop("signal"));
  owner?.signal.addEventListener("abort", () => stopping || stop("down"));
  return { done, stop, stopping: () => stopping };
}
