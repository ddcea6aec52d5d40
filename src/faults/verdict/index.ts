export type { AccountRow, Cell } from "./account.js";
export { decide, type JudgedFinding, type JudgedGap, type Outcome, type Verdict } from "./decide.js";
export { type CheckFlag, type Evidence, type FaultEvidence, type Policy, QUESTIONS, SOURCES } from "./evidence.js";
