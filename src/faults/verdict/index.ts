export { type AccountRow, type Cell, type JudgedFinding, summarizeRows } from "./account.ts";
export { decide, type JudgedGap, type Outcome, type Verdict } from "./decide.ts";
export { type CheckFlag, type Evidence, type FaultEvidence, type Policy, QUESTIONS, SOURCES } from "./evidence.ts";
