import { expect, test } from "vitest";
import { junitErrorText } from "../../src/cli/try/report-junit.js";

test("a JUnit report has only characters that XML allows", () => {
  const text = junitErrorText([], "a\uFFFF\uFFFE\u0001<\u{1F600}");
  expect(text).toContain("a\uFFFD\uFFFD\uFFFD&#60;\u{1F600}");
});
