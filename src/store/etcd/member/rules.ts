import type { StartRule } from "../decision/index.js";

/** The rules of election and repair. A host can count how often each one decides: the simulator must reach them all. */
export const RULES = {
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
  floorAtStart: "a start finds that entries may be missing",
  logRewritten: "a damaged log is written again from what is readable",
  stateReplayed: "a damaged state is rebuilt from the log",
  stateGivenUp: "a running member gives its damaged state up",
  repairDelayed: "a repair waits, because the last ones failed",
  failedRepairRemoved: "the damaged state of a failed repair is removed",
  repairVerified: "damaged files are removed after a repair",
  snapshotWithoutRoom: "a snapshot is refused for lack of room before it begins",
  snapshotDelayed: "a snapshot waits, because the last one was refused",
  secondProcessRefused: "a member's second process is refused while the first is connected",
  roomAlarmRaised: "writes are refused, because no majority can have room",
  roomAlarmEnded: "writes go on, because a majority has room",
  forced: "a member goes on alone as a new incarnation",
  incarnationAdopted: "a new member takes the incarnation of its cluster",
  otherIncarnationRefused: "a member of another incarnation is refused",
} as const;

export type Rule = keyof typeof RULES;
/** These are now reported as start rules. They stay in the union because the published types of release 0.5.0 have them. */
type FormerRule = "absentLogRefused" | "absentLogReplaced" | "forceNotRepeated" | "oldCopyRefused";
export type OnRule = ((rule: Rule | StartRule | FormerRule) => void) | undefined;
