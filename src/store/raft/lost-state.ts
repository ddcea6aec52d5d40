import { type Index, index, NO_MEMBER, term } from "../../lib/base/index.js";
import { bestHeir } from "./replication.js";
import { becomeFollower } from "./roles.js";
import type { State } from "./state.js";

/**
 * Handles a member whose state machine is corrupt or lost. It still has its log, so it can vote as before. It applies
 * nothing and cannot be the leader until it has installed a snapshot. The log is kept, unless the snapshot is ahead of
 * it.
 */

/** A leader transfers its leadership if it can. Otherwise the member becomes a follower. */
export function onStateLost(s: State): void {
  s.isStateLost = true;
  if (s.role.kind === "follower") return;
  const heir = s.role.kind === "leader" ? bestHeir(s, s.role) : undefined;
  if (s.role.kind !== "leader" || heir === undefined) return becomeFollower(s, { term: s.term, leader: NO_MEMBER });
  s.role.transfer = { to: heir.id, endsAt: s.now + s.config.electionTicks, sent: false };
}

/**
 * Whether to request a snapshot now. The snapshot must include all entries that had been handed to the state machine
 * (`delivered`). A new leader may need this member's acknowledgements to commit that far, so the member replicates as
 * usual until then.
 */
export const wantsSnapshot = (s: State, leaderCommit: Index): boolean => s.isStateLost && leaderCommit >= s.log.delivered;

/** Rejects an append as a member with an empty log would. Leaders of all versions respond to that with a snapshot. */
export function requestSnapshot(s: State, rejected: Index): void {
  s.out.send({ kind: "appendRejected", from: s.id, to: s.leader, term: s.term, rejected, hintIndex: index(0), hintTerm: term(0) });
}
