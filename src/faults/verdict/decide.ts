import { adviceFor, type FindingName, type Gap, LEVELS, nameOf, rowOf } from "../findings/index.ts";
import { type FaultAccount, type JudgedFinding, keepAccount } from "./account.ts";
import { listQuestions, listUnmetDemands } from "./demands.ts";
import type { Evidence, Policy } from "./evidence.ts";

export type Outcome = "passed" | "failed" | "not judged" | "command failed" | "interrupted";

export interface JudgedGap extends Gap {
  /** The run cannot pass with this gap, unless the user has waived the verdict. */
  readonly isRequired: boolean;
  readonly details?: string;
}

/** The reports print this, and decide nothing themselves. */
export interface Verdict {
  readonly outcome: Outcome;
  /** Those that fail the run come first, and then the others by their level. */
  readonly findings: readonly JudgedFinding[];
  /** This has an entry for each fault. */
  readonly account: readonly FaultAccount[];
  /** The required ones come first. */
  readonly gaps: readonly JudgedGap[];
}

function judgeFinding({ heldAfterwards, ...finding }: Evidence["findings"][number], policy: Policy): JudgedFinding {
  const { alwaysFails, partOf, concernsLocks, typicalOf = "" } = rowOf(nameOf(finding));
  const isIn = (names: readonly FindingName[]): boolean => names.some((name) => name === nameOf(finding) || name === partOf);
  const isAllowed = !policy.isStrict || isIn(policy.allow);
  const level = policy.namedFaults.includes(typicalOf) ? "not judged" : finding.level;
  const isChosen = isIn(policy.failOn) && !finding.isInconclusive;
  const fails = (finding.exceedsLimit ?? alwaysFails ?? false) || isChosen || (level === "failure" && !isAllowed);
  const answer = heldAfterwards.find((flag) => flag !== "--always" || concernsLocks) ?? (isAllowed ? "--allow" : undefined);
  return { ...finding, level, fails, answeredBy: level === "not judged" && !fails ? answer : undefined, fix: adviceFor(finding) };
}

/** The run's limit and a long fault may both find the same outage. */
const repeatsOutage = (finding: JudgedFinding, other: JudgedFinding): boolean =>
  finding.kind === "outage" &&
  !finding.exceedsLimit &&
  other.exceedsLimit === true &&
  other.client?.user === finding.client?.user &&
  finding.faults.every((index) => other.faults.includes(index));

const rankOf = ({ fails, level }: JudgedFinding): number => (fails ? -1 : LEVELS.indexOf(level));

function findOutcome(evidence: Evidence, { findings, gaps }: Omit<Verdict, "outcome">, policy: Policy): Outcome {
  // A lost write may be the very reason why the command failed.
  if (findings.some(({ kind }) => kind === "lost write")) return "failed";
  if (evidence.commandCode !== 0) return evidence.wasInterrupted ? "interrupted" : "command failed";
  if (findings.some(({ fails }) => fails)) return "failed";
  const lacksVerdict = policy.requiresVerdict && gaps.some(({ isRequired }) => isRequired);
  return lacksVerdict || evidence.setupProblem !== undefined ? "not judged" : "passed";
}

/** This is the only place where the result of `trimast run --chaos` is decided. */
export function decide(evidence: Evidence, policy: Policy): Verdict {
  const judged = evidence.findings.map((finding) => judgeFinding(finding, policy));
  const findings = judged.filter((finding) => !judged.some((other) => repeatsOutage(finding, other))).sort((a, b) => rankOf(a) - rankOf(b));
  const account = keepAccount(evidence, findings);
  const { setupProblem, unmeasuredPods, wasInterrupted, commandCode } = evidence;
  // An interrupted run lacks nearly everything, and no flag would change that.
  const unmet = wasInterrupted && commandCode !== 0 ? [] : [...listQuestions(findings), ...listUnmetDemands(evidence, account, policy)];
  const required = setupProblem === undefined ? unmet : [setupProblem];
  const others = [...(unmeasuredPods === undefined || policy.hasMaxWait ? [] : [unmeasuredPods]), ...evidence.gaps];
  const gaps = [...required.map((gap) => ({ ...gap, isRequired: true })), ...others.map((gap) => ({ ...gap, isRequired: false }))];
  return { outcome: findOutcome(evidence, { findings, account, gaps }, policy), findings, account, gaps };
}
