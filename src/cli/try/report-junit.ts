import type { PlanResult } from "../../testing/try/types.ts";
import { shellQuote } from "../hints.ts";
import { type JunitCase, toJunitXml } from "./junit.ts";
import { findingLines, hasRecovered, isPartial, listOpenAlarms, partialRunText, type TryReport } from "./report.ts";

// Formats the results of `trimast try` as JUnit XML. That command tests a controller once for each plan of faults, and each plan that
// was run becomes a test case.

export const junitText = (report: TryReport): string =>
  toJunitXml({
    title: "trimast try",
    command: report.command,
    tookMs: report.tookMs,
    cases: [
      ...report.results.filter((result) => !result.isConfirmationInterrupted).map(toTestCase),
      ...listOpenAlarms(report).map((open) => toOpenAlarmCase(open, report)),
    ],
    output: isPartial(report) ? partialRunText(report) : undefined,
  });

/** A CI server that reads only this file must not show a pass, so an open alarm is an error. */
function toOpenAlarmCase({ number, plan }: Pick<PlanResult, "number" | "plan">, { results }: TryReport): JunitCase {
  const message = "testing stopped before it could confirm this plan's failure";
  const lines = results.filter((result) => result.number === number).flatMap((result) => findingLines(result, Number.POSITIVE_INFINITY));
  return { classname: plan.kind, name: `plan ${number}: ${plan.text}`, error: { message, text: [message, ...lines].join("\n") } };
}

function toTestCase(result: PlanResult): JunitCase {
  const { number, plan, tookMs, verdict, outcome, files } = result;
  const passed = { classname: plan.kind, name: `plan ${number}: ${plan.text}`, tookMs };
  if (verdict === "passed") return passed;

  const lines = [...findingLines(result, Number.POSITIVE_INFINITY), ...(files ? [`trimast try --plan ${shellQuote(files.plan)}`] : [])];
  if (verdict === "failed") {
    const type = outcome.kind === "failed" ? outcome.finding.kind : "";
    return { ...passed, failure: { type, message: lines[0] ?? "", text: lines.join("\n") } };
  }
  // If the controller recovered late or in an unusual way, the test case passes with a note.
  if (hasRecovered(result)) return { ...passed, output: [verdict, ...lines].join("\n") };
  return { ...passed, skipped: [verdict, lines[0]].filter(Boolean).join(": ") };
}
