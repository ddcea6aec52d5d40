import { index, NO_MEMBER } from "../../lib/base/index.ts";
import { HELD_BYTES_MAX, HELD_PROPOSALS_MAX } from "./limits.ts";
import type { Leading, State } from "./state.ts";
import type { Proposal, ProposalRefusal } from "./types.ts";

/**
 * Where proposals enter: the leader appends them, a follower forwards them, and they are refused only if it is certain that no log will
 * contain them.
 */

export function onPropose(s: State, proposals: readonly Proposal[]): void {
  if (s.role.kind === "leader") {
    for (const proposal of proposals) {
      const why = propose(s, s.role, proposal);
      if (why !== null) s.out.refuse(proposal, why);
    }
    return;
  }
  for (const proposal of proposals) {
    if (proposal.data.length > s.config.limits.proposalBytesMax) s.out.refuse(proposal, "tooLarge");
    else if (s.leader === NO_MEMBER) s.out.refuse(proposal, "noLeader");
    else s.out.forward.push(proposal);
  }
}

/** Proposals that a follower forwarded. It gets no answer on a refusal, because that answer could be lost too. */
export function onForwarded(s: State, leading: Leading, proposals: readonly Proposal[]): void {
  for (const proposal of proposals) {
    const why = propose(s, leading, proposal);
    if (why !== null && why !== "tooLarge") hold(leading, proposal);
  }
}

/**
 * Holds back a forwarded proposal, because the reason to refuse it is temporary. To the follower it looks like a slow message; if it were
 * dropped, its client would wait for the whole deadline. Proposals beyond the limits are dropped nevertheless.
 */
function hold(leading: Leading, proposal: Proposal): void {
  if (leading.held.length >= HELD_PROPOSALS_MAX || leading.heldBytes > HELD_BYTES_MAX) return;
  leading.held.push(proposal);
  leading.heldBytes += proposal.data.length;
}

/**
 * Runs at the end of each step, because only a step can end the reason for a refusal: a commit, an applied change, or an abandoned
 * transfer.
 */
export function proposeHeld(s: State, leading: Leading): void {
  if (leading.held.length === 0) return;
  const waiting = leading.held;
  leading.held = [];
  leading.heldBytes = 0;
  onForwarded(s, leading, waiting);
}

function propose(s: State, leading: Leading, proposal: Proposal): ProposalRefusal | null {
  const why = refusal(s, leading, proposal);
  if (why !== null) return why;
  const { log } = s;
  const at = index(log.last + 1);
  log.append({ term: s.term, index: at, kind: proposal.kind, data: proposal.data });
  leading.uncommittedBytes += proposal.data.length;
  if (proposal.kind === "membership") leading.pendingChange = at;
  return null;
}

function refusal(s: State, leading: Leading, proposal: Proposal): ProposalRefusal | null {
  const bytes = proposal.data.length;
  const { proposalBytesMax, uncommittedBytesMax } = s.config.limits;
  if (bytes > proposalBytesMax) return "tooLarge";
  if (leading.transfer !== null || leading.leaving > 0) return "transferring";
  if (leading.uncommittedBytes > 0 && leading.uncommittedBytes + bytes > uncommittedBytesMax) return "uncommittedFull";
  if (proposal.kind === "command" || s.faults.changesUnserialised === true) return null;
  // Before its first commit in its own term, a leader does not know whether earlier changes are committed.
  if (s.log.committed < leading.opened) return "notReady";
  return leading.pendingChange > 0 ? "changePending" : null;
}

/** Forwards all proposals of the step in one message, sent only once: a repetition could append them twice. */
export function sendForwarded(s: State): void {
  const entries = s.out.forward;
  if (entries.length === 0) return;
  s.out.forward = [];
  if (s.role.kind === "leader") onPropose(s, entries);
  else if (s.leader === NO_MEMBER) for (const entry of entries) s.out.refuse(entry, "noLeader");
  else s.out.send({ kind: "propose", from: s.id, to: s.leader, term: s.term, entries });
}
