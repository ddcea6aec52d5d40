import { resolve } from "node:path";
import type { MasterStatus } from "../../cluster/control/index.ts";
import { listLiveProcesses, readClusterFile, withProcessStates } from "../../cluster/directory/index.ts";
import {
  brokenNow,
  type ClusterView,
  clusterMembers,
  describeClientFault,
  type HollowNode,
  isUnreachableRemote,
  listClientFaults,
  listHollowNodes,
  listMastersWithout,
  type MemberView,
  observeFailedNodes,
  observeMembers,
  RaftObserver,
} from "../../cluster/members/index.ts";
import { nameClusterInHint } from "../../cluster/settings/index.ts";
import type {
  HollowNodeFrame,
  LinkFrame,
  MemberFrame,
  MemberNow,
  QuorumFrame,
  RaftStoryFrame,
  Remedy,
} from "../../dashboard/server/feed/index.ts";
import { toZoneVictim } from "../../kube/meta/index.ts";
import { tellStory } from "../../store/raft/story/index.ts";

/** All masters of this machine, as they are now. */
export const observeCluster = (dataDir: string): Promise<ClusterView> => withClusterView(dataDir, (view) => view);
export const quorumFrame = (dataDir: string, nowMs: () => number): Promise<QuorumFrame> =>
  withClusterView(dataDir, async (view) => frameOf({ ...view, hollowNodes: await observeFailedNodes(dataDir, view.file) }, nowMs()));

const STORY_LINES_MAX = 100;

/** Returns a function that reads the latest lines of `trimast raft`, as far as the masters of this machine know them. */
export function createRaftStory(dataDir: string): () => Promise<RaftStoryFrame> {
  const observer = new RaftObserver(dataDir);
  return async () => {
    const { events, members } = await observer.read(await observeCluster(dataDir));
    const unknown = members.flatMap((member) => (member.role === "unknown" && member.why === "unknown" ? member.name : []));
    return { lines: tellStory(events, members).slice(-STORY_LINES_MAX), unknown };
  };
}

/** This runs on a master's API thread several times a second, so it must not wait for `ps` there. */
async function withClusterView<T>(dataDir: string, use: (view: ClusterView) => T | Promise<T>): Promise<T> {
  const file = readClusterFile(dataDir);
  if (file === undefined) throw new Error(`no cluster in ${dataDir}`);
  return withProcessStates(file, async () => use(await observeMembers(dataDir, file)));
}

export function frameOf(view: ClusterView, atMs: number): QuorumFrame {
  const { leader, term, members: voters, up, canLose } = view.quorum;
  const broken = brokenNow(view).map((one) => {
    const remedy = remedyOf(view, one);
    return remedy === undefined ? one : { ...one, remedy };
  });
  const learners = (clusterMembers(view.members) ?? []).filter(({ isLearner }) => isLearner);
  const isLearner = ({ name, peerUrl }: MemberView): boolean => learners.some((m) => m.name === name || m.peerUrls.includes(peerUrl));
  const members = view.members.map((member) => memberOf(member, isLearner(member)));
  return { atMs, leader, term, voters, up, canLose, members, ...nodesOf(view), broken };
}

/** The page does not know the directory of its user's shell, so each command names the cluster. */
export const withPastableFixes = (frame: QuorumFrame, dataDir: string): QuorumFrame => ({
  ...frame,
  broken: frame.broken.map((problem) => ({ ...problem, fix: nameClusterInHint(problem.fix, resolve(dataDir)) })),
});

function remedyOf(view: ClusterView, { what, fix }: { readonly what: string; readonly fix: string }): Remedy | undefined {
  const fault = listClientFaults(view).find((one) => describeClientFault(one, listMastersWithout(view, one)) === what);
  if (fault !== undefined) return { kind: "client", id: fault.id, user: fault.user };
  // Healing applies to all masters, whichever one is named.
  if (fix === "trimast heal") return { kind: "masters", act: "heal", name: view.members[0]?.name ?? "" };
  const [program, act, name = ""] = fix.split(" ");
  if (program !== "trimast") return undefined;
  if (act !== "start" && act !== "resume" && act !== "restart") return undefined;
  if (view.members.some((member) => member.name === name)) return { kind: "masters", act, name };
  return [...(view.nodes ?? []), ...(view.hollowNodes?.failed ?? [])].some((node) => node.name === name)
    ? { kind: "nodes", act, name }
    : undefined;
}

/** The page lists this many hollow nodes, those with a fault first. The others can be reached by their zones, or with commands. */
const HOLLOW_NODES_SHOWN_MAX = 12;

function nodesOf({ nodes = [], file, hollowNodes }: ClusterView): Pick<QuorumFrame, "nodes" | "hollowNodes"> {
  const ofContainers = nodes.length === 0 ? {} : { nodes: nodes.map(({ name, state }) => ({ name, state })) };
  const all = hollowNodes === undefined ? [] : listHollowNodes(file);
  if (hollowNodes === undefined || all.length === 0) return ofContainers;
  const faults = new Map(hollowNodes.failed.map(({ name, fault }) => [name, fault]));
  const reporting = new Set(listLiveProcesses(file).flatMap(({ name }) => (hollowNodes.silentProcesses.includes(name) ? [] : name)));
  const stateOf = ({ name, processName }: HollowNode): HollowNodeFrame["state"] =>
    reporting.has(processName) ? (faults.get(name) ?? "running") : "unknown";
  const shown = new Set(
    [...all.filter(({ name }) => faults.has(name)), ...all.slice(0, HOLLOW_NODES_SHOWN_MAX)].slice(0, 2 * HOLLOW_NODES_SHOWN_MAX),
  );
  const zones = [...Map.groupBy(all, ({ zone }) => zone)].slice(0, HOLLOW_NODES_SHOWN_MAX).map(([zone, members]) => {
    const [state = "unknown", ...others] = new Set(members.map(stateOf));
    return { name: toZoneVictim(zone), state: others.length === 0 ? state : ("mixed" as const) };
  });
  const listed = all.filter((node) => shown.has(node)).map((node) => ({ name: node.name, state: stateOf(node) }));
  return { ...ofContainers, hollowNodes: { count: all.length, nodes: listed, zones } };
}

function memberOf(member: MemberView, isLearner: boolean): MemberFrame {
  const { name, state, status, rssBytes } = member;
  // A learner that is still catching up cannot serve yet, but nothing is wrong with it.
  if (status !== undefined)
    return { name, state, now: { ...nowOf(status, rssBytes), ...(isLearner && { role: "learner", isSick: false }) } };
  return state === "connected" || isUnreachableRemote(member) ? { name, state, isElsewhere: true } : { name, state };
}

const nowOf = (s: MasterStatus, rssBytes: number): MemberNow => ({
  role: s.role,
  term: s.term,
  leader: s.leader,
  lastIndex: s.raftIndex,
  commitIndex: s.commitIndex,
  appliedIndex: s.appliedIndex,
  revision: s.revision,
  rssBytes,
  cpuMicros: s.cpuMicros,
  upMs: s.upMs,
  walBytes: s.walBytes,
  ...(Object.keys(s.ownFaults ?? {}).length > 0 ? { hasOwnFault: true } : {}),
  ...(s.sickness === undefined ? {} : { isSick: true }),
  links: s.peers.map(({ name, up, sent = {} }): LinkFrame => {
    const fault = s.faults.find((f) => f.peer === name);
    return { to: name, up, isCut: fault?.drop === true, delayMs: fault?.delayMs ?? 0, sent };
  }),
});
