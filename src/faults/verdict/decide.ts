import { adviceFor, type Finding, type Gap, rowOf } from "../findings/index.ts";
import { type AccountRow, keepAccount } from "./account.ts";
import { listUnmetDemands } from "./demands.ts";
import type { Evidence, Policy } from "./evidence.ts";

export type Outcome = "passed" | "failed" | "not judged" | "command failed";

export interface JudgedFinding extends Finding {
  readonly fails: boolean;
  readonly fix: string;
}

export interface JudgedGap extends Gap {
  /** The run cannot pass with this gap, unless the user has waived the verdict. */
  readonly isRequired: boolean;
  readonly details?: string;
}

/** The reports print this, and decide nothing themselves. */
export interface Verdict {
  readonly outcome: Outcome;
  /** Those that fail the run come first, and then the other failures. */
  readonly findings: readonly JudgedFinding[];
  /** This has a row for each fault. */
  readonly account: readonly AccountRow[];
  /** The required ones come first. */
  readonly gaps: readonly JudgedGap[];
}

function failsRun({ kind, level, exceedsLimit }: Finding, { isStrict, failOn, allow }: Policy): boolean {
  if (exceedsLimit || rowOf(kind).alwaysFails || failOn.includes(kind)) return true;
  return isStrict && level === "failure" && !allow.includes(kind);
}

const rankOf = ({ fails, level }: JudgedFinding): number => (fails ? 0 : level === "failure" ? 1 : 2);

function findOutcome(evidence: Evidence, { findings, gaps }: Omit<Verdict, "outcome">, policy: Policy): Outcome {
  // A lost write may be the very reason why the command failed.
  if (findings.some(({ kind }) => kind === "lost write")) return "failed";
  if (evidence.commandCode !== 0) return "command failed";
  if (findings.some(({ fails }) => fails)) return "failed";
  const lacksVerdict = policy.requiresVerdict && gaps.some(({ isRequired }) => isRequired);
  return lacksVerdict || evidence.setupProblem !== undefined ? "not judged" : "passed";
}

/** This is the only place where the result of `trimast run --chaos` is decided. */
export function decide(evidence: Evidence, policy: Policy): Verdict {
  const findings = evidence.findings
    .map((finding) => ({ ...finding, fails: failsRun(finding, policy), fix: adviceFor(finding) }))
    .sort((a, b) => rankOf(a) - rankOf(b));
  const account = keepAccount(
    evidence,
    findings.filter(({ fails, level }) => fails || level === "failure"),
  );
  const { setupProblem, unmeasuredPods } = evidence;
  const required = setupProblem === undefined ? listUnmetDemands(evidence, account, policy) : [setupProblem];
  const others = [...(unmeasuredPods === undefined || policy.hasMaxWait ? [] : [unmeasuredPods]), ...evidence.gaps];
  const gaps = [...required.map((gap) => ({ ...gap, isRequired: true })), ...others.map((gap) => ({ ...gap, isRequired: false }))];
  return { outcome: findOutcome(evidence, { findings, account, gaps }, policy), findings, account, gaps };
}
