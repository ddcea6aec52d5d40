import { type Index, index, type MemberId, NO_MEMBER } from "../../lib/base/index.ts";
import { newPeer } from "./progress.ts";
import { majority } from "./quorum.ts";
import { confirmRounds } from "./reads.ts";
import { advanceCommit, bestTransferee, sendTimeoutNow } from "./replication.ts";
import { becomeFollower, stepDown } from "./roles.ts";
import { isVoter, type Leading, type State } from "./state.ts";
import type { Membership, MembershipChange } from "./types.ts";

/** Thesis 4, with etcd's rule: a change takes effect when it is applied, and only then may the next one be proposed. */

const sorted = (ids: readonly MemberId[]): readonly MemberId[] => [...ids].sort((a, b) => (a < b ? -1 : a > b ? 1 : 0));
const without = (ids: readonly MemberId[], id: MemberId): readonly MemberId[] => ids.filter((other) => other !== id);

export function changed({ voters, learners }: Membership, change: MembershipChange): Membership {
  const id = change.member;
  switch (change.kind) {
    case "addVoter":
    case "promote":
      return { voters: sorted([...without(voters, id), id]), learners: without(learners, id) };
    case "addLearner":
      return { voters: without(voters, id), learners: sorted([...without(learners, id), id]) };
    case "remove":
      return { voters: without(voters, id), learners: without(learners, id) };
  }
}

export const sortedMembership = (m: Membership): Membership => ({ voters: sorted(m.voters), learners: sorted(m.learners) });

/**
 * A change is applied only once this member would still know of its commit after a crash. Others take steps that cannot be undone when
 * they see it applied: a removed member retires for good. If the last of two voters then forgot the commit, it would wait for that vote.
 */
export function onCommitAdvanced(s: State, committedBefore: Index): void {
  const change = s.log.lastMembershipIn(index(Math.max(committedBefore, s.log.delivered)), s.log.committed);
  if (change !== 0 && s.config.syncsChanges === true) s.commitSync = { change, isRequested: false };
}

export function onCommitPersisted(s: State, commit: Index): void {
  if (s.commitSync !== null && commit >= s.commitSync.change) s.commitSync = null;
}

export function onMembershipApplied(s: State, at: Index, change: MembershipChange | null): void {
  // This entry is older than the snapshot that was installed meanwhile, which already contains the change.
  if (at <= s.log.base) return;
  if (change !== null) {
    s.membership = changed(s.membership, change);
    // The entry's own term is the same on every member, even on one that applies it much later.
    s.out.report({ kind: "membersChanged", term: s.log.termAt(at) ?? s.term, change: change.kind, peer: change.member });
  }
  if (s.role.kind === "leader") lead(s, s.role, at);
  else if (s.role.kind !== "follower" && !isVoter(s, s.id)) becomeFollower(s, { term: s.term, leader: NO_MEMBER });
}

function lead(s: State, leading: Leading, at: Index): void {
  if (at >= leading.pendingChange) leading.pendingChange = index(0);
  if (!isVoter(s, s.id)) leave(leading, at);
  const members = [...s.membership.voters, ...s.membership.learners];
  for (const id of leading.peers.keys()) if (!members.includes(id)) leading.peers.delete(id);
  // A new member has one election timeout to answer before the quorum check counts it as lost.
  for (const id of members) if (id !== s.id && !leading.peers.has(id)) leading.peers.set(id, newPeer(s.config, id, s.log.last, s.now));
  if (leading.transfer !== null && !s.membership.voters.includes(leading.transfer.to)) leading.transfer = null;
  // The new quorum may be smaller, and so already reached.
  advanceCommit(s, leading);
  confirmRounds(s, leading);
}

/**
 * Our own removal is committed and applied (thesis 4.2.2), but the others may not know that it is committed. They still count our vote, and
 * two remaining members might need it. So keep leading, take no proposals, and resign once a majority has answered a heartbeat that carried
 * the commit.
 */
function leave(leading: Leading, at: Index): void {
  leading.leaving = at;
  leading.heartbeatDue = true;
}

export function tryLeave(s: State, leading: Leading): void {
  const { voters } = s.membership;
  if (leading.leaving === 0) return;
  let informed = 0;
  for (const id of voters) {
    const peer = leading.peers.get(id);
    if (peer !== undefined && peer.toldInRound > 0 && peer.round >= peer.toldInRound) informed++;
  }
  if (informed >= majority(voters.length) || voters.length === 0) resign(s, leading);
}

/** Steps down. The member with the most complete log is asked to campaign at once, without an election timeout. */
function resign(s: State, leading: Leading): void {
  const heir = bestTransferee(s, leading);
  if (heir !== undefined && heir.progress.match >= s.log.committed) sendTimeoutNow(s, heir.id);
  stepDown(s, "removed");
}
