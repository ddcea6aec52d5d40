import type { BeginRequest, DiskFault } from "../../cluster/control/index.ts";
import {
  type ClusterView,
  checkFault,
  hasQuorum,
  healMasters,
  type InjectedFault,
  injectFault,
  observeFailedNodes,
  pollUntil,
  repairHollowNodes,
} from "../../cluster/members/index.ts";
import { fixFor, parseDuration } from "../../cluster/settings/index.ts";
import { FAULT_MS_MAX, isServiceVerb, listVerbsEndedBy } from "../../faults/table/index.ts";
import { observeLocalCluster, parseMasterNames } from "../../operations/observe/index.ts";
import { parseDurationFlag } from "../duration-flag.ts";
import { CliError, type ExitCode } from "../errors.ts";
import { RECOVERY_MS_MAX } from "../limits.ts";
import { namesHollowNodes, runOnHollowNodes } from "../nodes/hollow-faults.ts";
import type { Out } from "../out.ts";
import { dataDirOf } from "../resolve.ts";
import { disturbServices, endFaults, recordFault, resolveVictims } from "./chaos-run.ts";
import { type FaultResult, type OutputFlags, reportFault } from "./fault-output.ts";
import { chosen, resolveName } from "./kill.ts";

export interface FaultFlags extends OutputFlags {
  readonly dataDir?: string;
  readonly for?: string;
}

export interface LinkFlags extends FaultFlags {
  readonly oneWay?: boolean;
}

/** Returns the masters among the names, or the exit code if they are services of a chaos run, which has then disturbed their links. */
async function chooseMasters(
  names: readonly string[],
  fault: Pick<BeginRequest, "verb" | "delayMs" | "isPartial">,
  flags: LinkFlags,
  out: Out,
): Promise<readonly string[] | ExitCode> {
  const dataDir = dataDirOf(flags.dataDir, process.env);
  const { masters, services } = await resolveVictims(dataDir, names);
  if (services.length === 0 && namesHollowNodes(dataDir, masters) === undefined) return masters;
  if (services.length === 0) {
    if (fault.verb !== "cut" || fault.isPartial)
      throw new CliError("TE0002", "that fault is for masters; a hollow node can be killed, stopped, paused or cut off as a whole", {
        fix: `trimast partition ${names.join(" ")}`,
      });
    return (
      (await runOnHollowNodes({ dataDir, names: masters, action: "cut", output: flags.output, forMs: timerOf(flags.for, "--for") }, out)) ??
      masters
    );
  }
  if (flags.oneWay || names.length > 1 || !isServiceVerb(fault.verb))
    throw new CliError("TE0002", "that fault is for masters; a service has only its connections to the cluster", {
      fix: `trimast cut ${names[0]}, or trimast slow ${names[0]} 200ms`,
    });
  return disturbServices(dataDir, { ...fault, services, forMs: timerOf(flags.for, "--for") }, flags, out);
}

/** A black hole between the named masters and the others, as with a firewall that drops packets. */
export async function partition(typed: readonly string[], flags: FaultFlags, out: Out): Promise<ExitCode> {
  const names = await chooseMasters(typed, { verb: "cut" }, flags, out);
  if (typeof names === "number") return names;
  const { view } = await observeRunningCluster(flags);
  const cut = namesOrLeader(view, names);
  await inject(view, [{ kind: "partition", names: cut }], flags);
  const what = `cut ${cut.join(",")} off from ${listOthers(view, cut).join(",")}${untilText(flags)}: nothing passes`;
  return reportInjected({ action: "cut", masters: cut, what }, flags, out);
}

const listOthers = ({ members }: ClusterView, names: readonly string[]): readonly string[] =>
  members.filter(({ name, state }) => state !== "removed" && !names.includes(name)).map(({ name }) => name);

function resolveEnds(view: ClusterView, ends: readonly string[]): readonly [from: string, to: string | undefined] {
  const from = resolveName(view, ends[0] ?? "", ends);
  return [from, ends[1] === undefined ? undefined : resolveName(view, ends[1], [from])];
}

/** Delays the traffic of one master with all others, or on its link to a second one. */
export async function slow(typed: readonly string[], delay: string, flags: LinkFlags, out: Out): Promise<ExitCode> {
  const delayMs = timerOf(delay, "the delay") ?? 0;
  const ends = await chooseMasters(typed, { verb: "slow", delayMs }, flags, out);
  if (typeof ends === "number") return ends;
  const { view } = await observeRunningCluster(flags);
  const [from, to] = resolveEnds(view, ends);
  await inject(view, [{ kind: "slow", names: [from], delayMs, isOneWay: flags.oneWay === true, ...(to !== undefined && { to }) }], flags);
  const bothWays = to === undefined ? `${from} hears and says everything` : `everything between ${from} and ${to} is`;
  const what = flags.oneWay ? `what ${from} sends to ${to ?? "the others"} is` : bothWays;
  return reportInjected(
    { action: "slow", masters: to === undefined ? [from] : [from, to], what: `${what} ${delayMs} ms late${untilText(flags)}` },
    flags,
    out,
  );
}

/** Cuts all links of one master, or only its link to a second one. */
export async function cut(typed: readonly string[], flags: LinkFlags, out: Out): Promise<ExitCode> {
  if (typed.length === 1 && !flags.oneWay) return partition(typed, flags, out);
  const ends = await chooseMasters(typed, { verb: "cut", isPartial: true }, flags, out);
  if (typeof ends === "number") return ends;
  const { view } = await observeRunningCluster(flags);
  const [from, to] = resolveEnds(view, ends);
  const peers = to === undefined ? listOthers(view, [from]) : [to];
  if (peers.length === 0) throw new CliError("TE0002", "a single master has no links", { fix: "trimast resize 3" });
  await inject(
    view,
    peers.map((peer) => ({ kind: "cut", from, to: peer, isOneWay: flags.oneWay === true })),
    flags,
  );
  const what = flags.oneWay ? `what ${from} sends to ${peers.join(",")} is lost` : `nothing passes between ${from} and ${to}`;
  return reportInjected({ action: "cut", masters: to === undefined ? [from] : [from, to], what: `${what}${untilText(flags)}` }, flags, out);
}

export interface DiskFlags extends FaultFlags {
  readonly slow?: string;
  readonly hang?: boolean;
}

/** Makes the syncs of a master's log and state take longer, or hang until `heal`. */
export async function disk(who: string, flags: DiskFlags, out: Out): Promise<ExitCode> {
  const delayMs = timerOf(flags.slow, "--slow");
  if ((delayMs !== undefined) === (flags.hang === true))
    throw new CliError("TE0002", "a disk is either slow or hangs", { fix: `trimast disk ${who} --slow 300ms, or --hang` });
  const names = await chooseMasters([who], { verb: "disk" }, flags, out);
  if (typeof names === "number") return names;
  const { view } = await observeRunningCluster(flags);
  const member = chosen(view, names[0] ?? who);
  const fault: DiskFault = delayMs === undefined ? { kind: "hang" } : { kind: "slow", delayMs };
  await inject(view, [{ kind: "disk", name: member.name, disk: fault }], flags);
  const what = delayMs === undefined ? "hangs" : `takes ${delayMs} ms longer for each sync`;
  return reportInjected(
    { action: "disk", masters: [member.name], what: `the disk of ${member.name} ${what}${untilText(flags)}` },
    flags,
    out,
  );
}

/** Sets a master's wall clock to this offset from the machine's. */
export async function clock(who: string, offset: string, flags: FaultFlags, out: Out): Promise<ExitCode> {
  const amount = offset.replace(/^[+-]/, "");
  const ms = parseDuration(amount);
  if (ms === undefined || ms > Date.now())
    throw new CliError("TE0002", `${offset} is not a jump such as +5m or -90s`, { fix: `trimast clock ${who} +5m` });
  const isBack = offset.startsWith("-");
  const names = await chooseMasters([who], { verb: "clock" }, flags, out);
  if (typeof names === "number") return names;
  const { view } = await observeRunningCluster(flags);
  const member = chosen(view, names[0] ?? who);
  await inject(view, [{ kind: "clock", name: member.name, offsetMs: Math.round(isBack ? -ms : ms) }], flags);
  const what = `the clock of ${member.name} is ${amount} ${isBack ? "behind" : "ahead"}${untilText(flags)}`;
  return reportInjected({ action: "clock", masters: [member.name], what }, flags, out);
}

async function reportInjected(result: FaultResult & { readonly what: string }, flags: FaultFlags, out: Out): Promise<ExitCode> {
  const view = await observeLocalCluster(dataDirOf(flags.dataDir, process.env));
  return reportFault({ ...result, forMs: timerOf(flags.for, "--for"), undo: "trimast heal" }, view, flags, out);
}

const untilText = (flags: FaultFlags): string => (flags.for === undefined ? "" : `, for ${flags.for}`);

function timerOf(text: string | undefined, what: string): number | undefined {
  const ms = parseDurationFlag(text, what);
  if (ms !== undefined && ms > FAULT_MS_MAX) throw new CliError("TE0002", `${what} ${text} is longer than 24 days`);
  return ms;
}

function toRecord(fault: InjectedFault): Pick<BeginRequest, "verb" | "masters" | "isPartial"> {
  if (fault.kind === "partition") return { verb: "cut", masters: fault.names };
  if (fault.kind === "cut") return { verb: "cut", masters: [fault.from], isPartial: true };
  return { verb: fault.kind, masters: fault.kind === "slow" ? fault.names : [fault.name] };
}

/** The parts are all of one kind, and have the same victim. */
async function inject(view: ClusterView, parts: readonly InjectedFault[], flags: FaultFlags): Promise<void> {
  const forMs = timerOf(flags.for, "--for");
  for (const part of parts) checkFault(view, part);
  if (parts[0] !== undefined) await recordFault(dataDirOf(flags.dataDir, process.env), { ...toRecord(parts[0]), forMs });
  for (const part of parts) await injectFault(view, part, forMs);
}

/** Ends every injected fault, including pauses. Dead masters are started by `start`. */
export async function heal(flags: FaultFlags, out: Out): Promise<ExitCode> {
  const dataDir = dataDirOf(flags.dataDir, process.env);
  await endFaults(dataDir, { verbs: listVerbsEndedBy("heal", "resume") });
  const unhealedMasters = await healMasters(() => observeLocalCluster(dataDir));
  const { view } = await observeRunningCluster(flags);
  const { nodes, silentProcesses } = await repairHollowNodes(dataDir, view.file, "heal");
  const unhealed = [...unhealedMasters, ...silentProcesses];
  const recovered = await pollUntil(RECOVERY_MS_MAX, async () => {
    const now = await observeLocalCluster(dataDir);
    // Masters report a hanging disk or a closed link for a moment after its repair, so the quorum is no measure yet.
    const running = now.members.filter(({ state }) => state === "running" || state === "connected").length;
    const isRecovering = !hasQuorum(now.quorum) || now.members.some((m) => m.status?.sickness !== undefined);
    return hasQuorum({ ...now.quorum, up: running }) && isRecovering ? undefined : now;
  });
  const after = { ...(recovered ?? (await observeLocalCluster(dataDir))), hollowNodes: await observeFailedNodes(dataDir, view.file) };
  const what =
    unhealed.length === 0 ? "no injected faults any more" : `ended the injected faults of all masters but ${unhealed.join(", ")}`;
  return reportFault({ action: "heal", nodes, unhealed, what, undo: "trimast status" }, after, flags, out);
}

export async function observeRunningCluster(flags: FaultFlags): Promise<{ readonly view: ClusterView; readonly dataDir: string }> {
  const dataDir = dataDirOf(flags.dataDir, process.env);
  const view = await observeLocalCluster(dataDir);
  if (!view.members.some((m) => m.state === "running"))
    throw new CliError("TE0201", `no master runs in ${dataDir}`, { fix: fixFor("mastersDown") });
  return { view, dataDir };
}

const namesOrLeader = (view: ClusterView, names: readonly string[]): readonly string[] => [
  ...new Set(names.flatMap((n) => (n === "leader" || n === "follower" ? [chosen(view, n).name] : parseMasterNames(view.file.spec, [n])))),
];
