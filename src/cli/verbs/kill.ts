import { findLiveSupervisor, processState, readClusterFile, signal } from "../../cluster/directory/index.ts";
import { type ClusterView, checkPauseOrResume, computeQuorum, hasQuorum, type MemberView, pollUntil } from "../../cluster/members/index.ts";
import { fixFor } from "../../cluster/settings/index.ts";
import { splitNodeAndMasterNames } from "../../operations/lifecycle/index.ts";
import {
  measureFailover,
  observeLocalCluster,
  requireClusterFile,
  requireLocalProcess,
  requireMasterName,
  runsElsewhereError,
} from "../../operations/observe/index.ts";
import { CliError, EXIT, type ExitCode } from "../errors.ts";
import { FAILOVER_TIMEOUT_MS } from "../limits.ts";
import { killOne } from "../nodes/container-nodes.ts";
import { runOnHollowNodes } from "../nodes/hollow-faults.ts";
import type { Out } from "../out.ts";
import { type KillFacts, killText } from "../printers.ts";
import { dataDirOf } from "../resolve.ts";
import { disturbServices, endFaults, recordFault, reportRestored, resolveVictims } from "./chaos-run.ts";
import { reportFault } from "./fault-output.ts";

export interface KillFlags {
  readonly dataDir?: string;
  readonly output?: string;
}

/** SIGKILL, and then the story of what the others do about it. */
export async function kill(typed: readonly string[], flags: KillFlags, out: Out): Promise<ExitCode> {
  const dataDir = dataDirOf(flags.dataDir, process.env);
  const { masters: names, services } = await resolveVictims(dataDir, typed);
  if (services.length > 0) return disturbServices(dataDir, { verb: "kill", services }, flags, out);
  const ofNodes = await runOnHollowNodes({ dataDir, names, action: "kill", output: flags.output }, out);
  if (ofNodes !== undefined) return ofNodes;
  const [node] = splitNodeAndMasterNames(dataDir, requireClusterFile(dataDir), names).nodes;
  if (node !== undefined && names.length > 1)
    throw new CliError("TE0002", `${node.name} is a node, which is killed by itself`, { fix: `trimast kill ${node.name}` });
  if (node !== undefined) return killOne(dataDir, node, flags, out);
  const before = await observeLocalCluster(dataDir);
  const victims = chooseAll(before, names);
  const processes = victims.map((victim) => ({ ...requireLocalProcess(victim), name: victim.name }));
  await recordFault(dataDir, { verb: "kill", masters: victims.map(({ name }) => name) });
  const killedMs = performance.now();
  const killed = processes.filter((each) => signal(each, "SIGKILL")).map(({ name, pid }) => ({ name, pid }));
  const [first] = killed;
  if (first === undefined) throw new CliError("TE0203", `${namesOf(victims)} is gone already`, { fix: fixFor("mastersDown") });
  const survivors = before.members.filter((m) => !victims.includes(m) && m.state === "running");
  // Masters that are cut off run too, but cannot elect a leader: waiting for them would take the whole time limit.
  const left = computeQuorum(before.members.map((m) => (victims.includes(m) ? { ...m, state: "down" as const } : m)));
  const failover = survivors.length > 0 && hasQuorum(left) ? await measureFailover(victims, survivors, killedMs) : {};
  await pollUntil(FAILOVER_TIMEOUT_MS, () => processes.every((each) => processState(each) === "gone") || undefined);
  const facts: KillFacts = { ...first, killed, ...failover };
  if (flags.output === "json") out.print(JSON.stringify(facts));
  else out.print(killText(out.style, facts, await observeLocalCluster(dataDir), autoRestart(dataDir)));
  return EXIT.done;
}

const namesOf = (masters: readonly MemberView[]): string => masters.map(({ name }) => name).join(" ");

/** Resolves all names before any master is harmed. Each `follower` is one that the command does not name otherwise. */
export function chooseAll(view: ClusterView, names: readonly string[]): readonly MemberView[] {
  const resolved = new Set<string>();
  for (const who of names) resolved.add(resolveName(view, who, [...names, ...resolved]));
  return [...resolved].map((name) => chosen(view, name));
}

/** Resolves a name, `leader` or `follower` to a master's name. `taken` lists the followers that the command has already chosen. */
export function resolveName(view: ClusterView, who: string, taken: readonly string[] = []): string {
  const { leader } = view.quorum;
  const isRole = who === "leader" || (who === "follower" && !view.members.some((m) => m.name === who));
  const nodes = view.nodes?.map((node) => node.name);
  if (!isRole) return requireMasterName(view.file.spec, who, nodes);
  if (leader === null) throw new CliError("TE0203", "there is no leader now", { fix: "trimast wait --for=leader" });
  if (who === "leader") return leader;
  const follower = view.members.find((m) => m.state === "running" && m.status?.role === "follower" && !taken.includes(m.name));
  if (follower === undefined) throw new CliError("TE0203", "no such follower runs on this machine", { fix: "trimast status" });
  return follower.name;
}

export function chosen(view: ClusterView, who: string): MemberView {
  const name = resolveName(view, who);
  const member = view.members.find((m) => m.name === name);
  if (member?.state === "removed") throw new CliError("TE0203", `${name} was removed from the cluster`, { fix: "trimast status" });
  if (member?.process === undefined && (member?.state === "connected" || member?.state === "unreachable")) throw runsElsewhereError(name);
  if (!member || member.state === "down") throw new CliError("TE0203", `${name} is down already`, { fix: fixFor("down", name) });
  return member;
}

/** Whether an attached `up --restart` will start the master again. */
function autoRestart(dataDir: string): boolean {
  const file = readClusterFile(dataDir);
  return file !== undefined && findLiveSupervisor(file) !== undefined && file.supervisor?.restart === true;
}

// ---------------------------------------------------------------- pause and resume

export async function pauseMaster(names: readonly string[], flags: KillFlags, out: Out): Promise<ExitCode> {
  return signalMaster(names, flags, out, { signal: "SIGSTOP", to: "paused", undo: "resume" });
}
export async function resumeMaster(names: readonly string[], flags: KillFlags, out: Out): Promise<ExitCode> {
  return signalMaster(names, flags, out, { signal: "SIGCONT", to: "running", undo: "pause" });
}

interface Move {
  readonly signal: "SIGSTOP" | "SIGCONT";
  readonly to: "running" | "paused";
  readonly undo: string;
}

async function signalMaster(names: readonly string[], flags: KillFlags, out: Out, move: Move): Promise<ExitCode> {
  const dataDir = dataDirOf(flags.dataDir, process.env);
  const isPause = move.to === "paused";
  const victims = await resolveVictims(dataDir, names, { isRepair: !isPause });
  if (victims.services.length > 0 && isPause) return disturbServices(dataDir, { verb: "pause", services: victims.services }, flags, out);
  if (victims.services.length > 0)
    return endFaults(dataDir, { verbs: ["pause"], victims }).then(() =>
      reportRestored(dataDir, { action: "resume", ...victims }, flags, out),
    );
  const ofNodes = await runOnHollowNodes(
    { dataDir, names: victims.masters, action: isPause ? "pause" : "resume", output: flags.output },
    out,
  );
  if (ofNodes !== undefined) return ofNodes;
  const view = await observeLocalCluster(dataDir);
  const masters = chooseAll(view, victims.masters);
  for (const { name } of masters) checkPauseOrResume(view, name, isPause ? "pause" : "resume");
  const resolved = { masters: masters.map(({ name }) => name), services: [] };
  await (isPause ? recordFault(dataDir, { verb: "pause", ...resolved }) : endFaults(dataDir, { verbs: ["pause"], victims: resolved }));
  const now = await signalAndWait(dataDir, masters, move);
  const what = `${masters.map(({ name }) => name).join(", ")} ${masters.length === 1 ? "is" : "are"} ${move.to} (${move.signal})`;
  return reportFault(
    { action: isPause ? "pause" : "resume", ...resolved, what, undo: `trimast ${move.undo} ${namesOf(masters)}` },
    now,
    flags,
    out,
  );
}

/** Returns the cluster's state once the signal has taken effect on all of these masters. */
async function signalAndWait(dataDir: string, masters: readonly MemberView[], move: Pick<Move, "signal" | "to">): Promise<ClusterView> {
  for (const each of masters.map(requireLocalProcess)) signal(each, move.signal);
  let pending = masters;
  const now = await pollUntil(FAILOVER_TIMEOUT_MS, async () => {
    const view = await observeLocalCluster(dataDir);
    pending = view.members.filter(({ name, state }) => state !== move.to && masters.some((master) => master.name === name));
    // A master that has exited will never reach the state.
    return pending.every(({ state }) => state === "down") ? view : undefined;
  });
  if (now === undefined || pending.length > 0) throw new CliError("TE0204", `${namesOf(pending)} is not ${move.to}`);
  return now;
}
