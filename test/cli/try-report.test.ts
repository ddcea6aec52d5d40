import { expect, test } from "vitest";
import { estimateMs } from "../../src/cli/try/estimate.ts";
import { junitErrorText } from "../../src/cli/try/junit.ts";
import type { TryReport } from "../../src/cli/try/report.ts";
import { reportJson } from "../../src/cli/try/report-json.ts";
import { junitText } from "../../src/cli/try/report-junit.ts";

test("a JUnit report has only characters that XML allows", () => {
  const text = junitErrorText([], "a\uFFFF\uFFFE\u0001<\u{1F600}");
  expect(text).toContain("a\uFFFD\uFFFD\uFFFD&lt;\u{1F600}");
});

test("the estimate includes the long waits of plans that have not ended", () => {
  const pace = { jobs: 2, selectedPlanCount: 15, finishedCount: 4, elapsedMs: 20_000, longWaitsLeftMs: [60_000] };
  expect([estimateMs(pace, 10), estimateMs(pace, 0)]).toEqual([130_000, 60_000]);
});

const plan = { kind: "write-error", text: "its write fails", actions: [] } as const;
const passed = { number: 1, plan, verdict: "passed", outcome: { kind: "passed" }, tookMs: 1 } as const;
const outcome = { kind: "failed", step: 1, finding: { kind: "died", text: "it exited with 1", differences: [] } } as const;
const unconfirmed = { ...passed, number: 2, verdict: "unconfirmed", outcome } as const;
const stopped = { number: 2, plan, log: "2.log" };

test.each<[string, string, Partial<TryReport>]>([
  ["a confirmation", "none", { results: [passed, { ...unconfirmed, isConfirmationInterrupted: true }] }],
  ["the long wait after an alarm", "none", { stoppedPlans: [{ ...stopped, hasAlarm: true }] }],
  ["a plan without an alarm", "passed", { stoppedPlans: [stopped] }],
  ["nothing, and an alarm did not recur", "passed", { results: [passed, unconfirmed] }],
])("if the time limit stops %s, the verdict is: %s", (_, verdict, fields) => {
  const baseline = { runs: [], expectedAfterStep: [], bookkeepingIds: new Set(), masked: [], races: [] };
  const common = { command: [], baseline, results: [passed], stoppedPlans: [], selectedPlanCount: 2, totalPlanCount: 2, tookMs: 1 };
  const report = { ...common, ...fields } as unknown as TryReport;
  expect(reportJson(report).verdict).toBe(verdict);
  expect(junitText(report)).toContain(`errors="${verdict === "none" ? 1 : 0}"`);
});
