import { type Finding, nameOf, rowOf } from "../findings/index.ts";
import type { CheckFlag, Evidence, FaultEvidence, Question, SourceName } from "./evidence.ts";

// Keeps account of what a run has judged. There is a cell for each fault, service and question, and only that service's evidence makes it pass.

export interface JudgedFinding extends Finding {
  readonly fails: boolean;
  /** This flag has answered what the run could not judge. */
  readonly answeredBy: CheckFlag | "--allow" | undefined;
  readonly fix: string;
}

/** A summary of several cells has the first of these states that one of them has. */
const STATES = ["failed", "not judged", "allowed", "checked", "passed", "not applicable"] as const;
/** A cell is "asked" if a finding puts its question to the user. */
export type Cell =
  | { readonly state: "passed" | "failed" | "checked" | "allowed" }
  | { readonly state: "not applicable" | "not judged"; readonly why: string; readonly isAsked?: true };
export type AccountRow = Readonly<Record<Question, Cell>>;
/** This has a row for each service. */
export type FaultAccount = Readonly<Record<string, AccountRow>>;

const PASSED: Cell = { state: "passed" };
const notJudged = (why: string): Cell => ({ state: "not judged", why });
const notApplicable = (why: string): Cell => ({ state: "not applicable", why });
const worstOf = (cells: readonly Cell[]): Cell =>
  cells.toSorted((a, b) => STATES.indexOf(a.state) - STATES.indexOf(b.state))[0] ?? notJudged("no client was seen");

export function summarizeRows(account: FaultAccount): AccountRow {
  const summarize = (question: Question): Cell => worstOf(Object.values(account).map((row) => row[question]));
  return { served: summarize("served"), data: summarize("data"), checks: summarize("checks") };
}

export const hasSource = ({ sources }: Evidence, name: SourceName): boolean =>
  sources[name].records > 0 && sources[name].problems.length === 0;

/** The journals show whom a fault has hit, and the probes when a quorum served and which leases lived. */
const SOURCES_OF: Readonly<Record<"served" | "data", readonly SourceName[]>> = {
  served: ["relay", "journals", "probes"],
  data: ["relay", "journals", "history", "probes"],
};

function judgeEvidence(question: Question, fault: FaultEvidence, service: string, evidence: Evidence): Cell {
  const { checks } = evidence;
  if (question === "checks" && checks.length === 0) return notApplicable("there is no --check or --always");
  if (fault.course !== "had effect") return fault.course === "no effect" ? notApplicable(fault.whyNot) : notJudged(fault.whyNot);
  if (question === "checks") return fault.passedChecks.length > 0 ? PASSED : notJudged(`${checks.join(" or ")} did not run to its end`);
  const missing = SOURCES_OF[question].find((name) => !hasSource(evidence, name));
  if (missing !== undefined) return notJudged(`the evidence of the ${missing} is incomplete`);
  const own = fault.services[service];
  if (own === undefined || evidence.unseenServices.includes(service)) return notJudged("it made no call");
  if (!own.isConcerned) return notApplicable("it made no request that the fault aims at");
  if (question === "data" && own.watches.open > 0) return notJudged("it is unknown what became of a watch");
  return own.wasServed ? PASSED : notApplicable("no call or event was due");
}

function toCells({ fails, level, answeredBy, text }: JudgedFinding): readonly Cell[] {
  if (fails || level === "failure") return [{ state: "failed" }];
  if (level !== "not judged") return [];
  return [
    answeredBy === undefined
      ? { state: "not judged", why: `it ${text}`, isAsked: true }
      : { state: answeredBy === "--allow" ? "allowed" : "checked" },
  ];
}

export function keepAccount(evidence: Evidence, findings: readonly JudgedFinding[]): readonly FaultAccount[] {
  return evidence.faults.map((fault, index) => {
    const ofFault = findings.filter(({ faults }) => faults.includes(index));
    const toRow = (service: string): AccountRow => {
      const toCell = (question: Question): Cell => {
        const own = ofFault.filter(
          (finding) => rowOf(nameOf(finding)).question === question && (finding.client?.user ?? service) === service,
        );
        return worstOf([...own.flatMap(toCells), judgeEvidence(question, fault, service, evidence)]);
      };
      return { served: toCell("served"), data: toCell("data"), checks: toCell("checks") };
    };
    return Object.fromEntries(Object.keys(fault.services).map((service) => [service, toRow(service)]));
  });
}
