import { ELECTION_RULES } from "../../raft/index.js";

/** The rules of election and repair. A host can count how often each one decides: the simulator must reach them all. */
export const RULES = {
  ...ELECTION_RULES,
  floorAtStart: "a start finds that entries may be missing",
  logRewritten: "a damaged log is written again from what is readable",
  absentLogRefused: "a start waits for a log that is absent",
  absentLogReplaced: "an absent log is begun again",
  stateReplayed: "a damaged state is rebuilt from the log",
  stateGivenUp: "a running member gives its damaged state up",
  repairDelayed: "a repair waits, because the last ones failed",
  failedRepairRemoved: "the damaged state of a failed repair is removed",
  repairVerified: "damaged files are removed after a repair",
  snapshotWithoutRoom: "a snapshot is refused for lack of room before it begins",
  snapshotDelayed: "a snapshot waits, because the last one was refused",
  oldCopyRefused: "a start is refused because a later one is on record",
  secondProcessRefused: "a member's second process is refused while the first is connected",
  roomAlarmRaised: "writes are refused, because no majority can have room",
  roomAlarmEnded: "writes go on, because a majority has room",
  forced: "a member goes on alone as a new incarnation",
  forceNotRepeated: "force does not act a second time",
  incarnationAdopted: "a new member takes the incarnation of its cluster",
  otherIncarnationRefused: "a member of another incarnation is refused",
} as const;

export type Rule = keyof typeof RULES;
export type OnRule = ((rule: Rule) => void) | undefined;
