import type { Finding } from "../findings/index.ts";
import { rowOf } from "../findings/index.ts";
import type { Evidence, FaultEvidence, Question, SourceName } from "./evidence.ts";

// Keeps account of what a run has judged. There is a cell for each fault and question. A cell passes only on evidence, never by default.

export type Cell = { readonly state: "passed" | "failed" } | { readonly state: "not applicable" | "not judged"; readonly why: string };
export type AccountRow = Readonly<Record<Question, Cell>>;

const PASSED: Cell = { state: "passed" };
const notJudged = (why: string): Cell => ({ state: "not judged", why });

export const isJudged = ({ state }: Cell): boolean => state === "passed" || state === "failed";

export function hasSource({ sources }: Evidence, name: SourceName): boolean {
  return sources[name].records > 0 && sources[name].problems.length === 0;
}

/** The journals show whom a fault has hit, so both questions about the client need them. */
const SOURCES_OF: Readonly<Record<"served" | "data", readonly SourceName[]>> = {
  served: ["relay", "journals"],
  data: ["journals", "history"],
};

function judgeClient(question: "served" | "data", fault: FaultEvidence, evidence: Evidence): Cell {
  const missing = SOURCES_OF[question].find((name) => !hasSource(evidence, name));
  if (missing !== undefined) return notJudged(`the evidence of the ${missing} is incomplete`);
  const { ended, judged } = fault.watches;
  if (question === "data" && (ended > 0 || fault.aimsAtWatches))
    return judged > 0 ? PASSED : notJudged("no watch that it ended was judged");
  return fault.hasReaction ? PASSED : notJudged("nothing showed how a client fared");
}

function judgeChecks({ passedChecks }: FaultEvidence, { checks }: Evidence): Cell {
  if (checks.length === 0) return { state: "not applicable", why: "there is no --check or --always" };
  return passedChecks.length > 0 ? PASSED : notJudged(`${checks.join(" or ")} did not run to its end`);
}

function judgeCell(question: Question, fault: FaultEvidence, evidence: Evidence): Cell {
  if (question === "checks" && evidence.checks.length === 0) return judgeChecks(fault, evidence);
  if (fault.course === "cut short") return notJudged("the command ended during the fault");
  if (fault.course === "no effect") return { state: "not applicable", why: fault.whyNot };
  return question === "checks" ? judgeChecks(fault, evidence) : judgeClient(question, fault, evidence);
}

/** `failures` are the findings that fail their cells. */
export function keepAccount(evidence: Evidence, failures: readonly Finding[]): readonly AccountRow[] {
  return evidence.faults.map((fault, index) => {
    const toCell = (question: Question): Cell =>
      failures.some(({ kind, faults }) => rowOf(kind).question === question && faults.includes(index))
        ? { state: "failed" }
        : judgeCell(question, fault, evidence);
    return { served: toCell("served"), data: toCell("data"), checks: toCell("checks") };
  });
}
