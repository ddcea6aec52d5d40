import type { StoreMember } from "../../store/etcd/member/index.js";

/** What the loops know of the other masters' processes. */
export interface Links {
  /** Whether no link to that master is up. */
  isDown(master: string): boolean;
  /** Lists the masters to which a link is up, and this one. It is empty if they are no majority. */
  connectedMajority?(): readonly string[];
  /** A learner has no vote, so its failure causes no pause unless it runs the controllers or the scheduler. */
  isLearner?(): boolean;
  /** Called after each link that closed, until `stop` is called. */
  onLost(run: () => void): { stop(): void };
}

/** Names of the masters to which no link is up. */
export const mastersDown = (member: StoreMember): readonly string[] =>
  member.peers.views().flatMap(({ id, up }) => (up ? [] : [member.state.members.get(id)?.name ?? ""]));

export function connectedMajority(member: StoreMember): readonly string[] {
  const peers = member.peers.views();
  const connected = [member.id, ...peers.flatMap(({ id, up }) => (up ? [id] : []))];
  const isMajority = connected.length > (peers.length + 1) / 2;
  return isMajority ? connected.map((id) => member.state.members.get(id)?.name ?? "") : [];
}

export const linksOf = (member: StoreMember): Links => ({
  isDown: (master) => mastersDown(member).includes(master),
  connectedMajority: () => connectedMajority(member),
  onLost: (run) => member.onLinkLost(run),
});
