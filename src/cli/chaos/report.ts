import type { JudgedFinding, JudgedGap } from "../../faults/verdict/index.ts";
import { toOneLine } from "../../lib/base/index.ts";
import { bad, ok, type Style, table, warn } from "../style.ts";
import type { ChaosResult } from "./result.ts";
import {
  FAULT_COLUMNS,
  formatFacts,
  formatFaultsOf,
  formatFinding,
  formatHeadline,
  formatTotals,
  isPrinted,
  listFaultRows,
  listNotes,
  listOpenCells,
  listReplayCommands,
} from "./wording.ts";

// Prints the report of `trimast run --chaos`: the verdict, its reasons, the warnings, and one table of the faults.

/** Each list is cut off after this many entries. The JSON report has all of them. */
const FINDINGS_SHOWN_MAX = 30;
const GAPS_SHOWN_MAX = 5;

const indent = (text: string): string => `      ${toOneLine(text)}`;
const quote = (output: string | undefined): readonly string[] => (output ? output.split("\n").map((line) => `      | ${line}`) : []);

function formatList<T>(items: readonly T[], shownMax: number, toLines: (item: T) => readonly string[]): readonly string[] {
  return [
    ...items.slice(0, shownMax).flatMap(toLines),
    ...(items.length > shownMax ? [indent(`and ${items.length - shownMax} more`)] : []),
  ];
}

export function formatChaosReport(style: Style, result: ChaosResult): string {
  const { report, verdict } = result;
  const findingLines = (finding: JudgedFinding): readonly string[] => {
    const { fails, level, faults, details, fix } = finding;
    const allowed = !fails && level === "failure" ? " (allowed)" : "";
    const when = faults.length === 0 ? "" : `; ${faults.length > 1 ? "faults" : "fault"} ${formatFaultsOf(finding, report)}`;
    return [(fails ? bad : warn)(style, toOneLine(`${formatFinding(finding)}${allowed}${when}`)), ...quote(details), indent(`fix: ${fix}`)];
  };
  const gapLines = ({ text, fix, details, isRequired }: JudgedGap): readonly string[] => [
    (isRequired && verdict.outcome === "not judged" ? bad : warn)(style, toOneLine(`not judged: ${text}`)),
    ...quote(details),
    ...(fix === undefined ? [] : [indent(`fix: ${fix}`)]),
  ];
  const [failing, others] = [
    verdict.findings.filter(({ fails }) => fails),
    verdict.findings.filter((finding) => !finding.fails && isPrinted(finding)),
  ];
  const rows = listFaultRows(result).map((row) => row.map(toOneLine));
  return [
    (verdict.outcome === "passed" ? ok : bad)(style, `${formatHeadline(result)}: ${formatFacts(report)}`),
    ...formatList(failing, FINDINGS_SHOWN_MAX, findingLines),
    ...listReplayCommands(result).map((command) => `    to play a fault that failed the run: ${command}`),
    ...verdict.gaps.filter(({ isRequired }) => isRequired).flatMap(gapLines),
    ...formatList(others, FINDINGS_SHOWN_MAX, findingLines),
    ...formatList(
      verdict.gaps.filter(({ isRequired }) => !isRequired),
      GAPS_SHOWN_MAX,
      gapLines,
    ),
    ...listNotes(report).map((text) => warn(style, toOneLine(text))),
    ...(rows.length === 0 ? [] : [table([FAULT_COLUMNS.map((column) => column.toUpperCase()), ...rows], "    ")]),
    ...[...listOpenCells(result), formatTotals(report)].map((text) => `    ${text}`),
  ].join("\n");
}
