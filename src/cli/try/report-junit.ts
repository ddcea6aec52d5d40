import type { PlanResult } from "../../testing/try/types.js";
import { shellQuote } from "../hints.js";
import { redactCommand } from "./redact.js";
import { countVerdict, findingLines, hasRecovered, isPartial, partialRunText, type TryReport } from "./report.js";

// Formats the results of `trimast try` as JUnit XML. That command tests a controller once for each plan of faults, and each plan that
// was run becomes a test case.

/** XML 1.0 (section 2.2) cannot represent most control characters, U+FFFE and U+FFFF. */
const isXmlCharacter = (c: string): boolean => (c >= " " || c === "\n" || c === "\t") && c !== "\uFFFE" && c !== "\uFFFF";
function escapeCharacter(c: string): string {
  if ('<>&"'.includes(c)) return `&#${c.charCodeAt(0)};`;
  return isXmlCharacter(c) ? c : "\uFFFD";
}

export const escapeXml = (text: string): string => [...text].map(escapeCharacter).join("");
export const seconds = (ms: number): string => (ms / 1_000).toFixed(3);

export function junitText(report: TryReport): string {
  const { results, command, tookMs } = report;
  const cases = results.map(formatTestCase);
  const failures = countVerdict(report, "failed");
  const skipped = results.length - failures - results.filter(hasRecovered).length;
  return junitSuite(
    command,
    `tests="${results.length}" failures="${failures}" errors="0" skipped="${skipped}" time="${seconds(tookMs)}"`,
    isPartial(report) ? [...cases, `    <system-out>${partialRunText(report)}</system-out>`] : cases,
  );
}

function formatTestCase(result: PlanResult): string {
  const { number, plan, tookMs } = result;
  const name = escapeXml(`plan ${number}: ${plan.text}`);
  return `    <testcase classname="${plan.kind}" name="${name}" time="${seconds(tookMs)}">${formatTestCaseBody(result)}</testcase>`;
}

function formatTestCaseBody(result: PlanResult): string {
  const { verdict, outcome, files } = result;
  if (verdict === "passed") return "";

  const lines = [...findingLines(result, Number.POSITIVE_INFINITY), ...(files ? [`trimast try --plan ${shellQuote(files.plan)}`] : [])];
  if (verdict === "failed") {
    const type = outcome.kind === "failed" ? outcome.finding.kind : "";
    return `<failure type="${type}" message="${escapeXml(lines[0] ?? "")}">${escapeXml(lines.join("\n"))}</failure>`;
  }
  // If the controller recovered late or in an unusual way, the test case passes with a note.
  if (hasRecovered(result)) return `<system-out>${escapeXml([verdict, ...lines].join("\n"))}</system-out>`;
  return `<skipped message="${escapeXml([verdict, lines[0]].filter(Boolean).join(": "))}"/>`;
}

/** Formats an error that aborted `trimast try`, so that a CI server shows the reason instead of an earlier run's results. */
export function junitErrorText(command: readonly string[], message: string, title?: string): string {
  const error = `<error message="${escapeXml(message.split("\n")[0] ?? "")}">${escapeXml(message)}</error>`;
  return junitSuite(
    command,
    'tests="1" failures="0" errors="1" skipped="0"',
    [
      `    <testcase ${title === undefined ? 'classname="reference" name="runs without faults"' : 'classname="chaos" name="the whole run"'}>${error}</testcase>`,
    ],
    title,
  );
}

export const junitSuite = (command: readonly string[], counts: string, cases: readonly string[], title = "trimast try"): string =>
  [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites ${counts}>`,
    `  <testsuite name="${escapeXml(`${title}: ${redactCommand(command).join(" ")}`)}" ${counts}>`,
    ...cases,
    "  </testsuite>",
    "</testsuites>\n",
  ].join("\n");
