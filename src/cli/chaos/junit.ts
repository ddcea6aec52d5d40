import { toFlagName } from "../../faults/chaos/index.js";
import { type JunitCase, toJunitXml } from "../try/junit.js";
import { EXPERIENCE_COLUMNS, listExperienceRows } from "./experience.js";
import { listProblems } from "./json.js";
import { formatClient } from "./report.js";
import { type ChaosResult, findFailedCheck } from "./result.js";

// Formats a chaos run as JUnit XML, with a case for each fault and one for the run as a whole.

export const JUNIT_TITLE = "trimast run --chaos";

interface TestCase {
  readonly name: string;
  readonly tookMs: number;
  /** The first line of each failure is its message. */
  readonly failures: readonly { readonly type: string; readonly text: string }[];
  readonly skipped: string | undefined;
  readonly notes: readonly string[];
}

function describeFindings({ findings, replayCommand }: ChaosResult, fault: number | undefined): Pick<TestCase, "failures" | "notes"> {
  const own = findings
    .filter((finding) => finding.fault === fault)
    .map(({ kind, client, text, fix, fails }) => {
      const lines = [`${kind}: ${formatClient(client)} ${text}`, ...(fix === undefined ? [] : [`fix: ${fix}`]), replayCommand(fault)];
      return { type: kind, text: lines.join("\n"), fails };
    });
  return { failures: own.filter(({ fails }) => fails), notes: own.flatMap(({ fails, text }) => (fails ? [] : text)) };
}

function listFaultCases(result: ChaosResult): readonly TestCase[] {
  const { report } = result;
  const rows = listExperienceRows(report);
  const end = report.application?.end;
  return report.faults.map(({ name, victims, startMs, healedMs, outcome }, i) => {
    const { failures, notes } = describeFindings(result, i);
    const checks = end?.kind === "failed" && findFailedCheck(report) === i ? [end] : [];
    const measured = EXPERIENCE_COLUMNS.map((column, at) => `${column}: ${rows[i]?.[at]}`).slice(2);
    return {
      name: `fault ${i + 1}: ${toFlagName(name)}${victims.length === 0 ? "" : ` of ${victims.join(",")}`}`,
      tookMs: Math.min(healedMs, report.endMs) - startMs,
      failures: [
        ...failures,
        ...checks.map(({ text, output }) => ({ type: "check", text: [text, output, result.replayCommand(i)].join("\n") })),
      ],
      skipped: outcome?.hadEffect ? undefined : (outcome?.whyNot ?? "the fault did not end"),
      notes: [...(report.relay.callCount === 0 ? [] : measured), ...notes],
    };
  });
}

/** This case fails for whatever gave the run its exit code and belongs to no single fault. */
function toRunCase(result: ChaosResult, isExplained: boolean): TestCase {
  const { report, exitCode } = result;
  const { failures, notes } = describeFindings(result, undefined);
  const { lost } = report.audit;
  const end = report.application?.end;
  const losses = lost === 0 ? [] : [{ type: "lost write", text: `at least ${lost} acknowledged writes were lost` }];
  const needsReason = exitCode !== 0 && !isExplained && failures.length + losses.length === 0;
  const exits = needsReason ? [{ type: "exit", text: end !== undefined && "text" in end ? end.text : `the exit code is ${exitCode}` }] : [];
  return {
    name: "the whole run",
    tookMs: report.endMs - report.startMs,
    failures: [...losses, ...failures, ...exits],
    skipped: undefined,
    notes: [...notes, ...listProblems(report)],
  };
}

function toJunitCase({ name, tookMs, failures, skipped, notes }: TestCase): JunitCase {
  const [first] = failures;
  const failure = first && {
    type: first.type,
    message: first.text.split("\n")[0] ?? "",
    text: failures.map(({ text }) => text).join("\n\n"),
  };
  const output = notes.length === 0 ? undefined : notes.join("\n");
  return { classname: "chaos", name, tookMs, failure, skipped: failure === undefined ? skipped : undefined, output };
}

export function toChaosJunit(result: ChaosResult): string {
  const faultCases = listFaultCases(result);
  const cases = [
    ...faultCases,
    toRunCase(
      result,
      faultCases.some(({ failures }) => failures.length > 0),
    ),
  ];
  const { command, report } = result;
  return toJunitXml({ title: JUNIT_TITLE, command, tookMs: report.endMs - report.startMs, cases: cases.map(toJunitCase) });
}
