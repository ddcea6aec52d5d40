import type { DiskFault } from "../../cluster/control/index.js";
import { type ClusterView, hasQuorum, healMasters, type InjectedFault, injectFault, pollUntil } from "../../cluster/members/index.js";
import { fixFor, parseDuration } from "../../cluster/settings/index.js";
import { FAULT_MS_MAX } from "../../faults/table/index.js";
import { observeLocalCluster, parseMasterNames } from "../../operations/observe/index.js";
import { CliError, type ExitCode } from "../errors.js";
import { RECOVERY_MS_MAX } from "../limits.js";
import type { Out } from "../out.js";
import { dataDirOf } from "../resolve.js";
import { warn } from "../style.js";
import { chosen, reportFault, resolveName } from "./kill.js";

export interface FaultFlags {
  readonly dataDir?: string;
  readonly for?: string;
}

/** A black hole between the named masters and the others, as with a firewall that drops packets. */
export async function partition(names: readonly string[], flags: FaultFlags, out: Out): Promise<ExitCode> {
  const { view, dataDir } = await observeRunningCluster(flags);
  const cut = namesOrLeader(view, names);
  const rest = view.members.filter(({ name, state }) => state !== "removed" && !cut.includes(name)).map(({ name }) => name);
  await inject(view, { kind: "partition", names: cut }, flags);
  const until = untilText(flags);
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
  const delayMs = timerOf(delay, "the delay") ?? 0;
  await inject(view, { kind: "slow", names: slowed, delayMs }, flags);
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
  await inject(view, { kind: "cut", from, to, isOneWay: flags.oneWay === true }, flags);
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
  await inject(view, { kind: "disk", name: member.name, disk: fault }, flags);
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
  await inject(view, { kind: "clock", name: member.name, offsetMs: Math.round(isBack ? -ms : ms) }, flags);
  const what = `the clock of ${member.name} is ${amount} ${isBack ? "behind" : "ahead"}${untilText(flags)}`;
  return reportFault(what, "trimast heal", await observeLocalCluster(dataDir), out);
}

const untilText = (flags: FaultFlags): string => (flags.for === undefined ? "" : `, for ${flags.for}`);

function timerOf(text: string | undefined, what: string): number | undefined {
  const ms = parseDurationFlag(text, what);
  if (ms !== undefined && ms > FAULT_MS_MAX) throw new CliError("TE0002", `${what} ${text} is longer than 24 days`);
  return ms;
}

const inject = (view: ClusterView, fault: InjectedFault, flags: FaultFlags): Promise<void> =>
  injectFault(view, fault, timerOf(flags.for, "--for"));

/** Ends every injected fault, including pauses. Dead masters are started by `start`. */
export async function heal(flags: FaultFlags, out: Out): Promise<ExitCode> {
  const dataDir = dataDirOf(flags.dataDir, process.env);
  const unhealed = await healMasters(() => observeLocalCluster(dataDir));
  await observeRunningCluster(flags);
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

export function parseDurationFlag(text: string | undefined, what: string): number | undefined {
  if (text === undefined) return undefined;
  const ms = parseDuration(text);
  if (ms === undefined)
    throw new CliError("TE0002", `${what} ${text} is not a duration such as 200ms, 10s or 1m`, { fix: "write 200ms, 10s or 1m" });
  return ms;
}
