import type { StoreMember } from "../../store/etcd/member/index.js";

/** What the loops know of the other masters' processes. */
export interface Links {
  /** Whether no link to that master is up. */
  isDown(master: string): boolean;
  /** A learner has no vote, so its failure causes no pause unless it runs the controllers or the scheduler. */
  isLearner?(): boolean;
  /** Called after each link that closed, until `stop` is called. */
  onLost(run: () => void): { stop(): void };
}

/** Names of the masters to which no link is up. */
export const mastersDown = (member: StoreMember): readonly string[] =>
  member.peers.views().flatMap(({ id, up }) => (up ? [] : [member.state.members.get(id)?.name ?? ""]));

export const linksOf = (member: StoreMember): Links => ({
  isDown: (master) => mastersDown(member).includes(master),
  onLost: (run) => member.onLinkLost(run),
});
