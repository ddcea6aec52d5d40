import { toFlagName } from "../../faults/chaos/index.ts";
import { nameOf, toKindFlag } from "../../faults/findings/index.ts";
import { type JudgedFinding, type JudgedGap, summarizeRows } from "../../faults/verdict/index.ts";
import { type JunitCase, toJunitXml } from "../try/junit.ts";
import type { ChaosResult } from "./result.ts";
import { FAULT_COLUMNS, formatFinding, formatHeadline, isPrinted, listFaultRows, listNotes } from "./wording.ts";

// Formats a chaos run as JUnit XML, with a case for each fault and one for the run as a whole.

export const JUNIT_TITLE = "trimast run --chaos";

/** A message must not begin with "skipped", which a CI server would show like a skipped test. */
const toMessage = (finding: JudgedFinding): string => `found ${formatFinding(finding)}`;
const formatGap = ({ text, fix, details }: JudgedGap): string =>
  [`not judged: ${text}`, details, fix && `fix: ${fix}`].filter(Boolean).join("\n");

function describeFindings({ verdict, replayCommand }: ChaosResult, fault: number | undefined) {
  const own = verdict.findings.filter(({ faults }) => (fault === undefined ? faults.length === 0 : faults.includes(fault)));
  const toText = (finding: JudgedFinding): string =>
    [toMessage(finding), finding.details, `fix: ${finding.fix}`].filter(Boolean).join("\n");
  const failing = own.filter(({ fails }) => fails);
  const [first] = failing;
  return {
    failure: first && {
      type: toKindFlag(nameOf(first)),
      message: toMessage(first),
      text: [...failing.map(toText), replayCommand(fault)].join("\n\n"),
    },
    warnings: own.filter((finding) => !finding.fails && isPrinted(finding)).map(toText),
  };
}

/** A case's name has no victim, because that changes between runs, and a CI server follows a test by its name. */
function listFaultCases(result: ChaosResult): readonly JunitCase[] {
  const { report, verdict } = result;
  const rows = listFaultRows(result);
  return report.faults.map(({ name, startMs, healedMs }, i) => {
    const { failure, warnings } = describeFindings(result, i);
    const reasons = Object.values(summarizeRows(verdict.account[i] ?? {})).map((cell) => ("why" in cell ? cell.why : undefined));
    return {
      classname: "chaos",
      name: `fault ${i + 1}: ${toFlagName(name)}`,
      tookMs: Math.min(healedMs, report.endMs) - startMs,
      failure,
      skipped: reasons.includes(undefined) ? undefined : reasons[0],
      output: [...FAULT_COLUMNS.map((column, at) => `${column}: ${rows[i]?.[at]}`).slice(1), ...warnings].join("\n"),
    };
  });
}

/** This case has whatever gave the run its exit code and belongs to no single fault. */
function toRunCase(result: ChaosResult): JunitCase {
  const { report, verdict } = result;
  const { failure, warnings } = describeFindings(result, undefined);
  const headline = formatHeadline(result);
  const gaps = verdict.gaps.map(formatGap);
  return {
    classname: "chaos",
    name: "the whole run",
    tookMs: report.endMs - report.startMs,
    failure:
      failure ??
      (["command failed", "interrupted"].includes(verdict.outcome) ? { type: "exit", message: headline, text: headline } : undefined),
    ...(verdict.outcome === "not judged" && { error: { message: `no verdict: ${verdict.gaps[0]?.text}`, text: gaps.join("\n\n") } }),
    output: [headline, ...warnings, ...gaps, ...listNotes(report)].join("\n"),
  };
}

export function toChaosJunit(result: ChaosResult): string {
  const { command, report } = result;
  return toJunitXml({
    title: JUNIT_TITLE,
    command,
    tookMs: report.endMs - report.startMs,
    cases: [...listFaultCases(result), toRunCase(result)],
  });
}
