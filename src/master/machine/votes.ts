import { DEMOTION_DELAY_MS, DEMOTION_DELAY_WITH_LEARNER_MS, VOTERS_MAX } from "./limits.js";

// Each master (control-plane machine) runs one member of the store. The masters keep the number of Raft voters odd, and as large as
// possible up to VOTERS_MAX, by promoting and demoting themselves. Every master evaluates the same pure rule, and acts only if the rule
// selects it.

/** A member's state, as observed by the local master. */
export interface VoterState {
  readonly id: bigint;
  readonly isLearner: boolean;
  readonly isLeader: boolean;
  /** `ready` means healthy and caught up, `behind` means unhealthy or lagging, and `silent` means that it did not respond. */
  readonly state: "ready" | "behind" | "silent";
  /** True if the member runs as a service set up by `trimast init` or `join`, and therefore promotes or demotes itself. */
  readonly canPromoteOrDemoteItself: boolean;
}

/** `afterMs` is how long `nextRoleChange` must keep returning the same change before it is applied. */
export type VoteChange = { readonly kind: "promote" | "demote"; readonly id: bigint; readonly afterMs: number };

/** Returns how many learners must be ready before one is promoted. None is promoted unless the number of voters can end up odd. */
function learnersNeededForPromotion(voters: number): number {
  if (voters >= VOTERS_MAX) return Number.POSITIVE_INFINITY;
  return voters % 2 === 0 ? 1 : 2;
}

/** Returns false if the member list alone rules out a change, so that no member has to be queried. */
export function isPromotionOrDemotionPossible(members: readonly Pick<VoterState, "isLearner">[]): boolean {
  const learners = members.filter((m) => m.isLearner).length;
  const voters = members.length - learners;
  return voters % 2 === 0 || learners >= learnersNeededForPromotion(voters);
}

/**
 * Returns the next promotion or demotion, if any. `members` are sorted by ID, so all masters choose the same member.
 */
export function nextRoleChange(members: readonly VoterState[]): VoteChange | undefined {
  const voters = members.filter((member) => !member.isLearner);
  const learners = members.filter((member) => member.isLearner);
  const readyLearners = learners.filter((member) => member.canPromoteOrDemoteItself && member.state === "ready");
  const [toPromote] = readyLearners;
  if (toPromote !== undefined && readyLearners.length >= learnersNeededForPromotion(voters.length))
    return { kind: "promote", id: toPromote.id, afterMs: 0 };
  // Never demote while a voter is not ready, because the demoted member's vote might be needed for quorum.
  if (voters.length % 2 === 1 || voters.some((member) => member.state !== "ready")) return undefined;
  const isLearnerCatchingUp =
    voters.length < VOTERS_MAX && learners.some((member) => member.canPromoteOrDemoteItself && member.state === "behind");
  const toDemote = voters.findLast((member) => member.canPromoteOrDemoteItself && !member.isLeader);
  if (isLearnerCatchingUp || toDemote === undefined) return undefined;
  return { kind: "demote", id: toDemote.id, afterMs: learners.length > 0 ? DEMOTION_DELAY_WITH_LEARNER_MS : DEMOTION_DELAY_MS };
}
