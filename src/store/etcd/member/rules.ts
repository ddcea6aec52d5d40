import type { StartRule } from "../decision/index.ts";

/**
 * Lists the ways in which a store member goes beyond standard Raft, in order to survive damaged or full disks and forced recoveries.
 * Each such behavior is called a rule. The key is its ID, and the value describes it. A member reports the ID to an `OnRule` callback
 * whenever it applies the rule, so that the simulation tests can check that they exercise every rule.
 */
export const RULES = {
  // Elections after a loss of data.
  //
  // Raft assumes that a voter never loses log entries that it has acknowledged, but a damaged disk can break that assumption. Suppose that
  // m1 and m2 have committed entry 10 while m3 is at entry 8, and that m2's disk then loses entries 9 and 10. In standard Raft, m2 could
  // elect m3, and both entries would be gone.
  //
  // m2 therefore records a floor: the position (term and index) of the last entry that it may have acknowledged, here entry 10. The floor
  // remains until replication has refilled m2's log up to that position.
  //
  // Until then, m2 objects to any candidate whose log ends before the floor. An objection is a third kind of vote, besides yes and no.
  // It does not count towards a majority, but it can be overridden if all voters respond and none votes no. Here, m3 cannot win,
  // because m1 still has the entries and votes no.

  // When a voter objects.
  objectionInDoubt: "a voter whose last write may be torn objects to a candidate",
  objectionAfterLoss: "a voter that lost entries objects to a candidate",
  // In a cluster of two, the member with the newer log may be unable to lead. If it voted no, the other could never be elected either.
  objectionWithoutState:
    "a voter that lost its database, and so cannot lead, objects to a candidate with an older log instead of voting no",
  objectionSpendsVote: "a vote with an objection uses up the voter's vote for the term",
  // A term's leader created all entries of that term, including those that the voter has lost.
  formerLeaderTrusted: "a voter does not object to a candidate that led the floor's term and still has all entries of that term",

  // When objections are overridden. That is unsafe if a majority has lost entries, because every copy of a committed entry may be gone.
  unanimousOverride: "a candidate with the votes of all voters wins in spite of objections",
  tooManyLosses: "a candidate with the votes of all voters does not win, because too many of them have lost entries",

  // How a floor is set and cleared. A voter that cannot tell how many entries it has lost sets its floor to the highest possible index
  // of the term, and then asks the leader for a lower one.
  lossRevealed: "a follower learns from the leader that the follower's log has lost entries",
  floorLowered: "a voter that knew only the term of its floor lowers the floor to the leader's last index",
  floorReached: "a voter clears its floor, because its log on disk has reached that position",
  floorAtStart: "a member sets a floor at startup, because log entries may be missing",

  // Repairs of a damaged log or state machine (the database). A member rebuilds its database by replaying the log, or by installing
  // a snapshot from the leader.
  logRewritten: "a damaged log is rewritten from its readable entries",
  stateReplayed: "a damaged database is rebuilt from the log",
  stateGivenUp: "a running member discards its damaged database",
  repairDelayed: "a repair of the database is delayed, because the previous repairs failed",
  failedRepairRemoved: "the damaged database that a failed repair left behind is removed",
  repairVerified: "damaged files are removed after their replacements have been verified",
  snapshotWithoutRoom: "a snapshot is rejected before it is sent, because there is not enough disk space",
  snapshotDelayed: "a snapshot is delayed, because the previous one was rejected",

  // Two processes that run with the same member ID, for example from a copied data directory.
  secondProcessRefused: "a member's second process is rejected while the first is connected",

  // The alarm for disks that have run out of room.
  roomAlarmRaised: "writes are rejected, because too few members have free disk space",
  roomAlarmEnded: "writes resume, because a majority has free disk space",

  // Forced recoveries. Each use of --force-new-cluster starts a new "incarnation" of the cluster. Members of different incarnations
  // must not communicate, because their logs may have diverged.
  forced: "--force-new-cluster starts a new incarnation of the cluster",
  incarnationAdopted: "a new member adopts its cluster's incarnation",
  otherIncarnationRefused: "a member of another incarnation of the cluster is rejected",
} as const;

export type Rule = keyof typeof RULES;
/** Called each time a rule is applied. A `StartRule` is one of the safety rules that decide whether a member may start. */
export type OnRule = ((rule: Rule | StartRule) => void) | undefined;
