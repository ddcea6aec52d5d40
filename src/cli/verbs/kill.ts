import { controlPost, type MasterStatus, type ProbeAnswer } from "../../cluster/control/index.js";
import { findLiveSupervisor, processState, readClusterFile, signal } from "../../cluster/directory/index.js";
import { type ClusterView, computeQuorum, hasQuorum, type MemberView, pause, pollUntil, statusOf } from "../../cluster/members/index.js";
import { fixFor } from "../../cluster/settings/index.js";
import { splitNodeAndMasterNames } from "../../operations/lifecycle/index.js";
import { observeLocalCluster, requireClusterFile, requireLocalProcess, requireMasterName } from "../../operations/observe/index.js";
import { CliError, EXIT, type ExitCode } from "../errors.js";
import { addDataDirToHint } from "../hints.js";
import { FAILOVER_TIMEOUT_MS } from "../limits.js";
import { killOne } from "../nodes/container-nodes.js";
import type { Out } from "../out.js";
import { type KillFacts, killText, quorumLines } from "../printers.js";
import { dataDirOf } from "../resolve.js";
import { ok } from "../style.js";

export interface KillFlags {
  readonly dataDir?: string;
  readonly output?: string;
}

/** SIGKILL, and then the story of what the others do about it. */
export async function kill(who: string, flags: KillFlags, out: Out): Promise<ExitCode> {
  const dataDir = dataDirOf(flags.dataDir, process.env);
  const [node] = splitNodeAndMasterNames(dataDir, requireClusterFile(dataDir), [who]).nodes;
  if (node !== undefined) return killOne(dataDir, node, flags, out);
  const before = await observeLocalCluster(dataDir);
  const victim = chosen(before, who);
  const process_ = requireLocalProcess(victim);
  const survivors = before.members.filter((m) => m.name !== victim.name && m.state === "running");
  const began = performance.now();
  if (!signal(process_, "SIGKILL")) throw new CliError("TE0203", `${victim.name} is gone already`, { fix: fixFor("down", victim.name) });
  // Masters that are cut off run too, but cannot elect a leader: waiting for them would take the whole time limit.
  const left = computeQuorum(before.members.map((m) => (m.name === victim.name ? { ...m, state: "down" as const } : m)));
  const next = survivors.length > 0 && hasQuorum(left) ? await follow(victim, survivors, began) : {};
  await pollUntil(FAILOVER_TIMEOUT_MS, () => (processState(process_) === "gone" ? true : undefined));
  const facts: KillFacts = { name: victim.name, pid: process_.pid, ...next };
  const after = await observeLocalCluster(dataDir);
  if (flags.output === "json") out.print(JSON.stringify(facts));
  else out.print(killText(out.style, facts, after, autoRestart(dataDir)));
  return EXIT.done;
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
  if (member?.process === undefined && (member?.state === "connected" || member?.state === "unreachable"))
    throw new CliError("TE0203", `${name} runs on another machine`, { fix: "repeat the command there" });
  if (!member || member.state === "down") throw new CliError("TE0203", `${name} is down already`, { fix: fixFor("down", name) });
  return member;
}

/** Watches the survivors, and sends an entry through the log meanwhile: its acknowledgement marks when writes go on. */
async function follow(victim: MemberView, survivors: readonly MemberView[], began: number): Promise<Omit<KillFacts, "name" | "pid">> {
  const acknowledged = firstAcknowledged(survivors).then((answer) => answer && { ...answer, ms: performance.now() - began });
  const elected = victim.status?.role === "leader" ? await newLeader(victim, survivors, began) : undefined;
  const first = await acknowledged;
  if (!first) return elected ? { elected } : {};
  const commitIndex = victim.status?.commitIndex;
  const kept = commitIndex === undefined ? undefined : first.appliedIndex >= commitIndex;
  return { ...(elected ? { elected } : {}), acknowledged: { by: survivors.map((m) => m.name), ms: first.ms, kept } };
}

async function newLeader(victim: MemberView, survivors: readonly MemberView[], began: number): Promise<KillFacts["elected"]> {
  const led = (s: MasterStatus | undefined): s is MasterStatus => s !== undefined && s.leader !== "" && s.leader !== victim.name;
  return pollUntil(FAILOVER_TIMEOUT_MS, async () => {
    const statuses = await Promise.all(survivors.map((m) => statusOf(requireLocalProcess(m))));
    const status = statuses.find(led);
    return status && { name: status.leader, term: status.term, ms: performance.now() - began };
  });
}

async function firstAcknowledged(survivors: readonly MemberView[]): Promise<ProbeAnswer | undefined> {
  const asks = survivors.map(async (m) => {
    for (const deadline = performance.now() + FAILOVER_TIMEOUT_MS; performance.now() < deadline; await pause(20)) {
      const answer = await controlPost<ProbeAnswer>(requireLocalProcess(m).socket, "/probe", {}, { timeoutMs: FAILOVER_TIMEOUT_MS }).catch(
        () => undefined,
      );
      if (answer) return answer;
    }
    throw new Error("no answer");
  });
  return Promise.any(asks).catch(() => undefined);
}

/** Whether an attached `up --restart` will start the master again. */
function autoRestart(dataDir: string): boolean {
  const file = readClusterFile(dataDir);
  return file !== undefined && findLiveSupervisor(file) !== undefined && file.supervisor?.restart === true;
}

// ---------------------------------------------------------------- pause and resume

export async function pauseMaster(who: string, flags: KillFlags, out: Out): Promise<ExitCode> {
  return signalMaster(who, flags, out, { from: "running", signal: "SIGSTOP", to: "paused", undo: "resume" });
}
export async function resumeMaster(who: string, flags: KillFlags, out: Out): Promise<ExitCode> {
  return signalMaster(who, flags, out, { from: "paused", signal: "SIGCONT", to: "running", undo: "pause" });
}

interface Move {
  readonly from: "running" | "paused";
  readonly signal: "SIGSTOP" | "SIGCONT";
  readonly to: "running" | "paused";
  readonly undo: string;
}

async function signalMaster(who: string, flags: KillFlags, out: Out, move: Move): Promise<ExitCode> {
  if (process.platform === "win32") throw new CliError("TE0203", "Windows cannot pause a process", { fix: `trimast partition ${who}` });
  const dataDir = dataDirOf(flags.dataDir, process.env);
  const view = await observeLocalCluster(dataDir);
  const member = chosen(view, who);
  if (member.state !== move.from) throw new CliError("TE0203", `${member.name} is ${member.state}, not ${move.from}`);
  signal(requireLocalProcess(member), move.signal);
  const now = await pollUntil(FAILOVER_TIMEOUT_MS, async () => {
    const v = await observeLocalCluster(dataDir);
    return v.members.find((m) => m.name === member.name)?.state === move.to ? v : undefined;
  });
  if (!now) throw new CliError("TE0204", `${member.name} is not ${move.to}`);
  return reportFault(`${member.name} is ${move.to} (${move.signal})`, `trimast ${move.undo} ${member.name}`, now, out);
}

/** What was done, what is broken now, what to type next. */
export function reportFault(what: string, undo: string, view: ClusterView, out: Out): ExitCode {
  out.print(ok(out.style, what));
  for (const line of quorumLines(out.style, view)) out.print(line);
  out.print(`    next: ${addDataDirToHint(undo, view.dataDir)}`);
  return EXIT.done;
}
