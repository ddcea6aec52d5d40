import { resolve } from "node:path";
import type { MasterStatus } from "../../cluster/control/index.ts";
import { readClusterFile, withProcessStates } from "../../cluster/directory/index.ts";
import {
  brokenNow,
  type ClusterView,
  clusterMembers,
  describeClientFault,
  isUnreachableRemote,
  listClientFaults,
  listMastersWithout,
  type MemberView,
  observeMembers,
} from "../../cluster/members/index.ts";
import { nameClusterInHint } from "../../cluster/settings/index.ts";
import type { LinkFrame, MemberFrame, MemberNow, QuorumFrame, Remedy } from "../../dashboard/server/feed/index.ts";

/** All masters of this machine, as they are now. */
export const observeCluster = (dataDir: string): Promise<ClusterView> => withClusterView(dataDir, (view) => view);
export const quorumFrame = (dataDir: string, nowMs: () => number): Promise<QuorumFrame> =>
  withClusterView(dataDir, (view) => frameOf(view, nowMs()));

/** This runs on a master's API thread several times a second, so it must not wait for `ps` there. */
async function withClusterView<T>(dataDir: string, use: (view: ClusterView) => T): Promise<T> {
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
  return view.nodes?.some((node) => node.name === name) ? { kind: "nodes", act, name } : undefined;
}

const nodesOf = ({ nodes = [] }: ClusterView): Pick<QuorumFrame, "nodes"> =>
  nodes.length === 0 ? {} : { nodes: nodes.map(({ name, state }) => ({ name, state })) };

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
