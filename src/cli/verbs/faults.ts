import { ControlRefused, controlPost, type DiskFault, type FaultRequest, type FaultRequests } from "../../cluster/control/index.js";
import { type ClusterView, hasQuorum, type MemberView, pollUntil } from "../../cluster/members/index.js";
import { fixFor, parseDuration } from "../../cluster/settings/index.js";
import { FAULT_MS_MAX } from "../../faults/table/index.js";
import { omitUndefined } from "../../lib/base/index.js";
import { observeLocalCluster, parseMasterNames, requireLocalProcess } from "../../operations/observe/index.js";
import { CliError, type ExitCode } from "../errors.js";
import { RECOVERY_MS_MAX } from "../limits.js";
import type { Out } from "../out.js";
import { dataDirOf } from "../resolve.js";
import { warn } from "../style.js";
import { chosen, reportFault, resolveName, signalAndWait } from "./kill.js";

export interface FaultFlags {
  readonly dataDir?: string;
  readonly for?: string;
}

/** A black hole between the named masters and the others, as with a firewall that drops packets. */
export async function partition(names: readonly string[], flags: FaultFlags, out: Out): Promise<ExitCode> {
  const { view, dataDir } = await observeRunningCluster(flags);
  const cut = namesOrLeader(view, names);
  const rest = view.members.map((m) => m.name).filter((n) => !cut.includes(n));
  if (cut.length === 0 || rest.length === 0)
    throw new CliError("TE0002", "a partition has masters on both sides", { fix: "trimast partition m1" });
  const forMs = parseDurationFlag(flags.for, "--for");
  const ends = forMs === undefined ? {} : { forMs };
  await Promise.all([...tell(view, cut, { peers: rest, drop: true, ...ends }), ...tell(view, rest, { peers: cut, drop: true, ...ends })]);
  const until = forMs === undefined ? "" : `, for ${flags.for}`;
  return reportFault(
    `cut ${cut.join(",")} off from ${rest.join(",")}${until}: nothing passes`,
    "trimast heal",
    await observeLocalCluster(dataDir),
    out,
  );
}

/** Everything to and from these masters' peers comes late. */
export async function slow(names: readonly string[], delay: string, flags: FaultFlags, out: Out): Promise<ExitCode> {
  const { view, dataDir } = await observeRunningCluster(flags);
  const slowed = namesOrLeader(view, names);
  const delayMs = parseDurationFlag(delay, "the delay");
  const forMs = parseDurationFlag(flags.for, "--for");
  await Promise.all(
    tell(view, slowed, { peers: "all", ...(delayMs === undefined ? {} : { delayMs }), ...(forMs === undefined ? {} : { forMs }) }),
  );
  return reportFault(
    `${slowed.join(",")} hears and says everything ${delayMs} ms late`,
    "trimast heal",
    await observeLocalCluster(dataDir),
    out,
  );
}

/** Cuts the link between two masters. Both still reach all others. */
export async function cut(ends: readonly [string, string], flags: FaultFlags & { readonly oneWay?: boolean }, out: Out): Promise<ExitCode> {
  const { view, dataDir } = await observeRunningCluster(flags);
  const from = resolveName(view, ends[0], ends);
  const to = resolveName(view, ends[1], [from]);
  if (from === to) throw new CliError("TE0002", `a link joins two masters, and both are ${from}`, { fix: "trimast cut m1 m2" });
  const end = endOf(flags);
  if (flags.oneWay) await inject(chosen(view, from), "/faults/one-way", { peer: to, ...end });
  else {
    const told = [...tell(view, [from], { peers: [to], drop: true, ...end }), ...tell(view, [to], { peers: [from], drop: true, ...end })];
    if (told.length === 0) throw new CliError("TE0203", `neither ${from} nor ${to} runs on this machine`, { fix: "trimast status" });
    await Promise.all(told);
  }
  const what = flags.oneWay ? `what ${from} sends to ${to} is lost` : `nothing passes between ${from} and ${to}`;
  return reportFault(`${what}${untilText(flags)}`, "trimast heal", await observeLocalCluster(dataDir), out);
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
  const { view, dataDir } = await observeRunningCluster(flags);
  const member = chosen(view, who);
  const fault: DiskFault = delayMs === undefined ? { kind: "hang" } : { kind: "slow", delayMs };
  await inject(member, "/faults/disk", { fault, ...endOf(flags) });
  const what = delayMs === undefined ? "hangs" : `takes ${delayMs} ms longer for each sync`;
  return reportFault(`the disk of ${member.name} ${what}${untilText(flags)}`, "trimast heal", await observeLocalCluster(dataDir), out);
}

/** Sets a master's wall clock to this offset from the machine's. */
export async function clock(who: string, offset: string, flags: FaultFlags, out: Out): Promise<ExitCode> {
  const amount = offset.replace(/^[+-]/, "");
  const ms = parseDuration(amount);
  if (ms === undefined || ms > Date.now())
    throw new CliError("TE0002", `${offset} is not a jump such as +5m or -90s`, { fix: `trimast clock ${who} +5m` });
  const isBack = offset.startsWith("-");
  const { view, dataDir } = await observeRunningCluster(flags);
  const member = chosen(view, who);
  await inject(member, "/faults/clock", { offsetMs: Math.round(isBack ? -ms : ms), ...endOf(flags) });
  const what = `the clock of ${member.name} is ${amount} ${isBack ? "behind" : "ahead"}${untilText(flags)}`;
  return reportFault(what, "trimast heal", await observeLocalCluster(dataDir), out);
}

const endOf = (flags: FaultFlags): { readonly forMs?: number } => omitUndefined({ forMs: timerOf(flags.for, "--for") });
const untilText = (flags: FaultFlags): string => (flags.for === undefined ? "" : `, for ${flags.for}`);

function timerOf(text: string | undefined, what: string): number | undefined {
  const ms = parseDurationFlag(text, what);
  if (ms !== undefined && ms > FAULT_MS_MAX) throw new CliError("TE0002", `${what} ${text} is longer than 24 days`);
  return ms;
}

async function inject<Path extends keyof FaultRequests>(member: MemberView, path: Path, request: FaultRequests[Path]): Promise<void> {
  if (member.state !== "running") throw new CliError("TE0203", `${member.name} is ${member.state}`, { fix: "trimast status" });
  await controlPost(requireLocalProcess(member).socket, path, request).catch((error: unknown) => {
    throw error instanceof ControlRefused ? new CliError("TE0203", error.message, { fix: "trimast status" }) : error;
  });
}

/** Ends every injected fault, including pauses. Dead masters are started by `start`. */
export async function heal(flags: FaultFlags, out: Out): Promise<ExitCode> {
  await resumeAll(dataDirOf(flags.dataDir, process.env));
  const { view, dataDir } = await observeRunningCluster(flags);
  const unhealed = await clearFaults(view);
  const recovered = await pollUntil(RECOVERY_MS_MAX, async () => {
    const now = await observeLocalCluster(dataDir);
    // Masters report a hanging disk or a closed link for a moment after its repair, so the quorum is no measure yet.
    const running = now.members.filter(({ state }) => state === "running" || state === "connected").length;
    const isRecovering = !hasQuorum(now.quorum) || now.members.some((m) => m.status?.sickness !== undefined);
    return hasQuorum({ ...now.quorum, up: running }) && isRecovering ? undefined : now;
  });
  const after = recovered ?? (await observeLocalCluster(dataDir));
  if (unhealed.length === 0) return reportFault("no injected faults any more", "trimast status", after, out);
  return reportFault(`ended the injected faults of all masters but ${unhealed.join(", ")}`, "trimast status", after, out, warn);
}

/** Returns the local masters that have a process, but did not confirm the end of their faults. */
async function clearFaults(view: ClusterView): Promise<readonly string[]> {
  const local = view.members.filter(({ state, process }) => process !== undefined && state !== "removed");
  const results = await Promise.allSettled(local.map(({ name }) => Promise.all(tell(view, [name], { clear: true }))));
  return local.filter(({ state }, i) => state !== "running" || results[i]?.status === "rejected").map(({ name }) => name);
}

async function resumeAll(dataDir: string): Promise<void> {
  const paused = (await observeLocalCluster(dataDir)).members.filter(({ state }) => state === "paused");
  if (paused.length === 0) return;
  await signalAndWait(dataDir, paused, { signal: "SIGCONT", to: "running" }).catch((error: unknown) => {
    // The others must still be healed if a master exits or stays silent. The report that follows names that master.
    if (!(error instanceof CliError)) throw error;
  });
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

function tell(view: ClusterView, names: readonly string[], request: FaultRequest): Promise<unknown>[] {
  const answering = (m: MemberView): boolean => names.includes(m.name) && m.state === "running";
  return view.members.filter(answering).map((m) => controlPost(m.process?.socket ?? "", "/faults", request));
}

export function parseDurationFlag(text: string | undefined, what: string): number | undefined {
  if (text === undefined) return undefined;
  const ms = parseDuration(text);
  if (ms === undefined)
    throw new CliError("TE0002", `${what} ${text} is not a duration such as 200ms, 10s or 1m`, { fix: "write 200ms, 10s or 1m" });
  return ms;
}
