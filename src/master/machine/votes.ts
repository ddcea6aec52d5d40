import { DEMOTION_DELAY_MS, DEMOTION_DELAY_WITH_LEARNER_MS, VOTERS_MAX } from "./limits.ts";

// Each master (control-plane process) runs one member of the store. The masters keep the number of Raft voters odd, and as large as
// possible up to VOTERS_MAX, by promoting and demoting themselves. Every master evaluates the same pure rule, and acts only if the rule
// selects it.

/** What the local master knows about a member without querying it. */
interface ListedMember {
  readonly id: bigint;
  readonly isLearner: boolean;
  readonly isLeader: boolean;
}

/** A member's state, as observed by the local master. */
export interface ObservedMember extends ListedMember {
  /** A member that responds is ready if it is healthy and has caught up with the leader. */
  readonly state: "ready" | "behind" | "unreachable";
  /** True if the member runs as a service set up by `trimast init` or `join`, and therefore promotes or demotes itself. */
  readonly canPromoteOrDemoteItself: boolean;
}

/** A change is applied once `nextRoleChange` has kept returning it for `delayMs`. */
export type RoleChange = { readonly kind: "promote" | "demote"; readonly id: bigint; readonly delayMs: number };

/** Returns how many learners must be ready for the number of voters to end up odd: one to go from 2 to 3, but two to go from 3 to 5. */
function learnersNeededForPromotion(voters: number): number {
  if (voters >= VOTERS_MAX) return Number.POSITIVE_INFINITY;
  return voters % 2 === 0 ? 1 : 2;
}

/** Returns false if the member list alone rules out a change, so that no member has to be queried. */
export function isPromotionOrDemotionPossible(members: readonly Pick<ObservedMember, "isLearner">[]): boolean {
  const learners = members.filter((m) => m.isLearner).length;
  const voters = members.length - learners;
  return voters % 2 === 0 || learners >= learnersNeededForPromotion(voters);
}

/**
 * Returns the result of `nextRoleChange` if it selects `self`. It observes all members only if that is likely. Each observation costs
 * two masters a TLS handshake, and after a removal they need their time for the clients that are failing over.
 */
export async function findOwnRoleChange<Listed extends ListedMember>(
  self: ListedMember,
  members: readonly Listed[],
  observe: (member: Listed) => Promise<ObservedMember>,
): Promise<RoleChange | undefined> {
  if (self.isLeader || !isPromotionOrDemotionPossible(members)) return undefined;
  if (!self.isLearner) {
    const voters = members.filter((member) => !member.isLearner);
    if (voters.length % 2 === 1) return undefined;
    // The last follower is the one to be demoted, unless it cannot demote itself.
    const lastFollower = voters.findLast((member) => !member.isLeader);
    const isOtherMember = lastFollower !== undefined && lastFollower.id !== self.id;
    if (isOtherMember && (await observe(lastFollower)).canPromoteOrDemoteItself) return undefined;
  }
  const change = nextRoleChange(await Promise.all(members.map(observe)));
  return change?.id === self.id ? change : undefined;
}

/**
 * Returns the next promotion or demotion, if any. `members` are sorted by ID, so all masters choose the same member.
 */
export function nextRoleChange(members: readonly ObservedMember[]): RoleChange | undefined {
  const voters = members.filter((member) => !member.isLearner);
  const learners = members.filter((member) => member.isLearner);
  return planPromotion(voters, learners) ?? planDemotion(voters, learners);
}

function planPromotion(voters: readonly ObservedMember[], learners: readonly ObservedMember[]): RoleChange | undefined {
  const readyLearners = learners.filter((member) => member.canPromoteOrDemoteItself && member.state === "ready");
  const [toPromote] = readyLearners;
  if (toPromote === undefined || readyLearners.length < learnersNeededForPromotion(voters.length)) return undefined;
  return { kind: "promote", id: toPromote.id, delayMs: 0 };
}

function planDemotion(voters: readonly ObservedMember[], learners: readonly ObservedMember[]): RoleChange | undefined {
  if (voters.length % 2 === 1) return undefined;
  // While a voter is not ready, the demoted member's vote might be needed for quorum.
  if (voters.some((member) => member.state !== "ready")) return undefined;

  // A learner that is catching up will soon make the number odd by promoting itself.
  const isLearnerCatchingUp = learners.some((member) => member.canPromoteOrDemoteItself && member.state === "behind");
  if (isLearnerCatchingUp && voters.length < VOTERS_MAX) return undefined;

  const toDemote = voters.findLast((member) => member.canPromoteOrDemoteItself && !member.isLeader);
  if (toDemote === undefined) return undefined;
  // Even an unreachable learner may come back and make the demotion unnecessary, so the delay is longer if there is any learner.
  return { kind: "demote", id: toDemote.id, delayMs: learners.length > 0 ? DEMOTION_DELAY_WITH_LEARNER_MS : DEMOTION_DELAY_MS };
}
