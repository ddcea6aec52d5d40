import type { AbsentPeers, StoreMember } from "../../store/etcd/member/index.ts";

/** What the loops know of the other masters' processes. */
export interface Links {
  /** Whether neither this master nor the Raft leader has a link to that one, which therefore cannot renew a Lease. */
  isDown(master: string): boolean;
  /** Lists the masters to which a link is up, and this one. It is empty if they are no majority. */
  connectedMajority?(): readonly string[];
  /** A learner has no vote, so its failure causes no pause unless it runs the controllers or the scheduler. */
  isLearner?(): boolean;
  /** Called whenever a master may have gone down, until `stop` is called. */
  onLost(run: () => void): { stop(): void };
}

export const mastersDown = (member: StoreMember, absent: AbsentPeers): readonly string[] =>
  absent.ids.map((id) => member.state.members.get(id)?.name ?? "");

export function connectedMajority(member: StoreMember): readonly string[] {
  const peers = member.peers.views();
  const connected = [member.id, ...peers.flatMap(({ id, up }) => (up ? [id] : []))];
  const countVoters = (ids: readonly (typeof member.id)[]): number => ids.filter((id) => !member.state.members.get(id)?.isLearner).length;
  const isMajority = 2 * countVoters(connected) > countVoters([member.id, ...peers.map(({ id }) => id)]);
  return isMajority ? connected.map((id) => member.state.members.get(id)?.name ?? "") : [];
}
