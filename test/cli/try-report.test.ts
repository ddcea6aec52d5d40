import { expect, test } from "vitest";
import { estimateMs } from "../../src/cli/try/estimate.js";
import { junitErrorText } from "../../src/cli/try/junit.js";

test("a JUnit report has only characters that XML allows", () => {
  const text = junitErrorText([], "a\uFFFF\uFFFE\u0001<\u{1F600}");
  expect(text).toContain("a\uFFFD\uFFFD\uFFFD&lt;\u{1F600}");
});

test("the estimate includes the long waits of plans that have not ended", () => {
  const pace = { jobs: 2, selectedPlanCount: 15, finishedCount: 4, elapsedMs: 20_000, longWaitsLeftMs: [60_000] };
  expect([estimateMs(pace, 10), estimateMs(pace, 0)]).toEqual([130_000, 60_000]);
});
