import { type Index, index, term } from "../../lib/base/index.ts";
import { bestTransferee } from "./replication.ts";
import { stepDown } from "./roles.ts";
import type { State } from "./state.ts";

/**
 * Handles a member whose state machine is corrupt or lost. It still has its log, so it can vote as before. It applies
 * nothing and cannot be the leader until it has installed a snapshot. The log is kept, unless the snapshot is ahead of
 * it.
 *
 * "Lost state" always refers to the state machine. The `state` parameter is Raft's own state, which is intact.
 */

/** A leader transfers its leadership if it can. Otherwise the member becomes a follower. */
export function onStateLost(state: State): void {
  state.isStateLost = true;
  if (state.role.kind === "follower") return;
  const transferee = state.role.kind === "leader" ? bestTransferee(state, state.role) : undefined;
  if (state.role.kind !== "leader" || transferee === undefined) return stepDown(state, "stateLost");
  state.out.report({ kind: "transferBegan", term: state.term, peer: transferee.id });
  state.role.transfer = { to: transferee.id, endsAt: state.now + state.config.electionTicks, sent: false };
}

/**
 * Whether to request a snapshot now. The snapshot must include all entries that had been handed to the state machine
 * (`delivered`). A new leader may need this member's acknowledgements to commit that far, so the member keeps accepting
 * entries as usual until the leader's commit index has reached `delivered`.
 */
export const wantsSnapshot = (state: State, leaderCommit: Index): boolean => state.isStateLost && leaderCommit >= state.log.delivered;

/** Rejects an append as a member with an empty log would. Leaders of all versions respond to that with a snapshot. */
export function requestSnapshot(state: State, rejected: Index): void {
  state.out.send({
    kind: "appendRejected",
    from: state.id,
    to: state.leader,
    term: state.term,
    rejected,
    hintIndex: index(0),
    hintTerm: term(0),
  });
}
