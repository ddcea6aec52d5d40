import { majority } from "../../lib/base/index.ts";

/** An entry of the store's member list, and whether its master can be counted on. */
export interface MemberHealth {
  readonly name: string;
  readonly isLearner: boolean;
  readonly isHealthy: boolean;
}

export interface MemberChange {
  readonly kind: "addVoter" | "promote" | "remove" | "stop";
  readonly name: string;
}

/** Returns the members after the change. A new voter has not started yet, whereas a learner is promoted only once it has caught up. */
export function applyChange(members: readonly MemberHealth[], { kind, name }: MemberChange): readonly MemberHealth[] {
  const others = members.filter((member) => member.name !== name);
  switch (kind) {
    case "addVoter":
      return [...others, { name, isLearner: false, isHealthy: false }];
    case "promote":
      return [...others, { name, isLearner: false, isHealthy: true }];
    case "remove":
      return others;
    case "stop":
      return members.map((member) => (member.name === name ? { ...member, isHealthy: false } : member));
  }
}

const listVoters = (members: readonly MemberHealth[]): readonly MemberHealth[] => members.filter(({ isLearner }) => !isLearner);

export const listUnhealthyVoters = (members: readonly MemberHealth[]): readonly string[] =>
  listVoters(members).flatMap(({ name, isHealthy }) => (isHealthy ? [] : [name]));

export function hasHealthyMajority(members: readonly MemberHealth[]): boolean {
  const voters = listVoters(members);
  return voters.filter(({ isHealthy }) => isHealthy).length >= majority(voters.length);
}

/** A change is allowed if a majority of the voters is healthy after it. */
export const keepsQuorum = (members: readonly MemberHealth[], change: MemberChange): boolean =>
  hasHealthyMajority(applyChange(members, change));

export type RemovalDecision =
  | { readonly kind: "remove" }
  /** The member is the only voter, so this learner must take its place. */
  | { readonly kind: "promoteFirst"; readonly learner: string }
  | { readonly kind: "onlyMaster" }
  | { readonly kind: "losesQuorum"; readonly unhealthy: readonly string[] };

export function decideRemoval(members: readonly MemberHealth[], name: string): RemovalDecision {
  const remaining = applyChange(members, { kind: "remove", name });
  if (hasHealthyMajority(remaining)) return { kind: "remove" };
  if (listVoters(remaining).length > 0) return { kind: "losesQuorum", unhealthy: listUnhealthyVoters(remaining) };
  const learner = remaining.find(({ isHealthy }) => isHealthy);
  return learner === undefined ? { kind: "onlyMaster" } : { kind: "promoteFirst", learner: learner.name };
}
