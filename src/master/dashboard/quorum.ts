import { type MasterStatus, readClusterFile } from "../../cluster/index.js";
import { brokenNow, type ClusterView, type MemberView, observeMembers } from "../../cluster/members/index.js";
import type { LinkFrame, MemberFrame, MemberNow, QuorumFrame } from "../../dashboard/feed/index.js";

/** All masters of this machine, as they are now. */
export async function quorumFrame(dataDir: string, nowMs: () => number): Promise<QuorumFrame> {
  const file = readClusterFile(dataDir);
  if (file === undefined) throw new Error(`no cluster in ${dataDir}`);
  const view = await observeMembers(dataDir, file);
  return frameOf(view, nowMs());
}

export function frameOf(view: ClusterView, atMs: number): QuorumFrame {
  const { leader, term, members: voters, up, canLose } = view.quorum;
  return { atMs, leader, term, voters, up, canLose, members: view.members.map(memberOf), ...nodesOf(view), broken: brokenNow(view) };
}

const nodesOf = ({ nodes = [] }: ClusterView): Pick<QuorumFrame, "nodes"> =>
  nodes.length === 0 ? {} : { nodes: nodes.map(({ name, state }) => ({ name, state })) };

const memberOf = ({ name, state, status, rssBytes }: MemberView): MemberFrame =>
  status === undefined ? { name, state } : { name, state, now: nowOf(status, rssBytes) };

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
  links: s.peers.map(({ name, up, sent = {} }): LinkFrame => {
    const fault = s.faults.find((f) => f.peer === name);
    return { to: name, up, isCut: fault?.drop === true, delayMs: fault?.delayMs ?? 0, sent };
  }),
});
