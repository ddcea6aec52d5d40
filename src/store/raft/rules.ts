/** The rules of an election after a loss. A host can count how often each one decides: the simulator must reach them all. */
export const ELECTION_RULES = {
  objectionInDoubt: "a voter whose last write may be torn objects to a candidate",
  objectionAfterLoss: "a voter that lost entries objects to a candidate",
  objectionWithoutState: "a voter without a state objects to a worse log instead of refusing it",
  objectionSpendsVote: "a vote with an objection is the voter's one vote of the term",
  formerLeaderTrusted: "a voter does not object to the process that made all entries which it may have lost",
  unanimousOverride: "the votes of all voters win in spite of objections",
  tooManyLosses: "the votes of all voters do not win, because too many have a proven loss",
  lossRevealed: "a follower learns from the leader that it lost entries",
  floorLowered: "the leader gives a floor its index",
  floorReached: "a durable log reaches its floor",
} as const;

export type ElectionRule = keyof typeof ELECTION_RULES;
