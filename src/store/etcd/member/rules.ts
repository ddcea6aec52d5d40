import type { StartRule } from "../decision/index.js";

/**
 * The special cases of election and repair, beyond standard Raft. The member reports each one that takes effect, and
 * the simulator checks that its runs reach them all. A "floor" is the log position that a member which lost entries
 * must reach before its vote counts normally. Until then it votes with an "objection" for candidates below that
 * position. An incarnation is the generation of a cluster that each --force-new-cluster begins.
 */
export const RULES = {
  objectionInDoubt: "a voter whose last write may be torn objects to a candidate",
  objectionAfterLoss: "a voter that lost entries objects to a candidate",
  objectionWithoutState: "a voter without a state objects to a worse log instead of refusing it",
  objectionSpendsVote: "a vote with an objection uses up the voter's vote for the term",
  formerLeaderTrusted: "a voter does not object to the former leader that created all entries which it may have lost",
  unanimousOverride: "a unanimous vote wins in spite of objections",
  tooManyLosses: "a unanimous vote does not win, because too many voters have lost entries",
  lossRevealed: "a follower learns from the leader that it lost entries",
  floorLowered: "the leader supplies the unknown index of a floor",
  floorReached: "a durable log reaches its floor",
  floorAtStart: "a start finds that entries may be missing",
  logRewritten: "a damaged log is rewritten from its readable entries",
  stateReplayed: "a damaged state is rebuilt from the log",
  stateGivenUp: "a running member discards its damaged state",
  repairDelayed: "a repair waits, because the last ones failed",
  failedRepairRemoved: "the damaged state of a failed repair is removed",
  repairVerified: "damaged files are removed after a repair",
  snapshotWithoutRoom: "a snapshot is refused in advance for lack of disk space",
  snapshotDelayed: "a snapshot waits, because the last one was refused",
  secondProcessRefused: "a member's second process is refused while the first is connected",
  roomAlarmRaised: "writes are refused, because no majority has free disk space",
  roomAlarmEnded: "writes resume, because a majority has free disk space",
  forced: "a member forces a single-member cluster, as a new incarnation",
  incarnationAdopted: "a new member adopts the incarnation of its cluster",
  otherIncarnationRefused: "a member of another incarnation is refused",
} as const;

export type Rule = keyof typeof RULES;
/** These are now reported as start rules. They stay in the union because the published types of release 0.5.0 have them. */
type FormerRule = "absentLogRefused" | "absentLogReplaced" | "forceNotRepeated" | "oldCopyRefused";
export type OnRule = ((rule: Rule | StartRule | FormerRule) => void) | undefined;
