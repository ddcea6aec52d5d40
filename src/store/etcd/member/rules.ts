import type { StartRule } from "../decision/index.js";

/**
 * The special cases of election, repair and disk space handling that go beyond standard Raft. The member reports each one
 * when it occurs, so that the simulator can check that its runs cover them all. Most concern a voter that may have lost log
 * entries which it had acknowledged. Such a voter records the log position that it must regain, its "floor". Until it gets
 * there, it attaches an "objection" to its vote for any candidate whose log ends before that position. Such a vote counts
 * only in a unanimous election. In the keys, "room" is free disk space, and an "incarnation" is a generation of the cluster.
 */
export const RULES = {
  objectionInDoubt: "a voter whose last write may be torn objects to a candidate",
  objectionAfterLoss: "a voter that lost entries objects to a candidate",
  objectionWithoutState: "a voter without applied state objects to a candidate with an older log instead of denying its vote",
  objectionSpendsVote: "a vote with an objection uses up the voter's vote for the term",
  formerLeaderTrusted: "a voter does not object to the former leader that created all entries which it may have lost",
  unanimousOverride: "a unanimous vote wins in spite of objections",
  tooManyLosses: "a unanimous vote does not win, because too many voters have lost entries",
  lossRevealed: "a follower learns from the leader that it lost entries",
  floorLowered: "the leader supplies the index of a floor, which the voter did not know",
  floorReached: "a durable log reaches its floor",
  floorAtStart: "startup finds that entries may be missing",
  logRewritten: "a damaged log is rewritten from its readable entries",
  stateReplayed: "a damaged state is rebuilt from the log",
  stateGivenUp: "a running member discards its damaged state",
  repairDelayed: "a repair waits, because the last ones failed",
  failedRepairRemoved: "the damaged state of a failed repair is removed",
  repairVerified: "damaged files are removed after a repair",
  snapshotWithoutRoom: "a snapshot is rejected up front because there is not enough disk space",
  snapshotDelayed: "a snapshot is delayed, because the last one was rejected",
  secondProcessRefused: "a member's second process is refused while the first is connected",
  roomAlarmRaised: "writes are rejected, because too few members have free disk space",
  roomAlarmEnded: "writes resume, because a majority has free disk space",
  forced: "--force-new-cluster starts a new generation of the cluster",
  incarnationAdopted: "a new member adopts its cluster's generation",
  otherIncarnationRefused: "a member of another generation of the cluster is rejected",
} as const;

export type Rule = keyof typeof RULES;
/** These names are no longer reported. They remain for compatibility with the published types of version 0.5.0. */
type FormerRule = "absentLogRefused" | "absentLogReplaced" | "forceNotRepeated" | "oldCopyRefused";
export type OnRule = ((rule: Rule | StartRule | FormerRule) => void) | undefined;
