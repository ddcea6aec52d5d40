// Control characters in untrusted strings must be escaped before they reach a terminal.

import { expect, test } from "vitest";
import { processOut } from "../../src/cli/out.ts";
import { formatExplanation } from "../../src/cli/status/why.ts";
import { PLAIN, paint, table } from "../../src/cli/style.ts";
import { createNodeLog } from "../../src/lib/host/node/index.ts";
import { AcceptedFindings, toAcceptFileLines } from "../../src/testing/try/ci/symptoms.ts";

const HOSTILE = "a\u001b]0;title\u0007b\u009b2J\u001b[8m\rc\u007f\u202e\u2066\u2028";
const ESCAPED = "a\\u001b]0;title\\u0007b\\u009b2J\\u001b[8m\\u000dc\\u007f\\u202e\\u2066\\u2028";

function outTo(isTTY: boolean) {
  const written: string[] = [];
  const stream = { isTTY, write: (text: string | Uint8Array) => written.push(String(text)) > 0 };
  return { written, out: processOut({ env: {}, stdout: stream, stderr: stream }) };
}

test.each([true, false])("messages are escaped, and keep their colours, tabs and lines (terminal: %s)", (isTTY) => {
  const { out, written } = outTo(isTTY);
  out.print(`${paint(out.style, "red", HOSTILE)}\tä\r\nnext`);
  out.complain(HOSTILE);
  expect(written).toEqual([`${paint(out.style, "red", ESCAPED)}\tä\r\nnext\n`, `${ESCAPED}\n`]);
});

test("JSON means the same after escaping", () => {
  const { out, written } = outTo(true);
  out.print(JSON.stringify({ HOSTILE }));
  expect(written[0]).not.toContain("\u009b");
  expect(JSON.parse(written[0] ?? "")).toEqual({ HOSTILE });
});

test("the store's values are escaped for a terminal, and unchanged for a pipe", () => {
  const [terminal, pipe] = [outTo(true), outTo(false)];
  for (const { out } of [terminal, pipe]) out.printData(HOSTILE);
  expect([terminal.written, pipe.written]).toEqual([[`${ESCAPED}\n`], [`${HOSTILE}\n`]]);
});

test.each(["text", "json"] as const)("a log in %s has no control characters", (format) => {
  const lines: string[] = [];
  createNodeLog({ format, write: (line) => lines.push(line) }).warn(HOSTILE, { name: HOSTILE });
  expect(lines[0]?.trimEnd()).not.toMatch(/\p{Cc}/u);
});

const TWO_LINES = "a\n::error::b\u001b[31m\u202e";
const ONE_LINE = "a\\n::error::b\\u001b[31m\\u202e";

test("a row of a table stays one line, and keeps its colours and its alignment", () => {
  const red = paint({ colour: true, unicode: true }, "red", "x");
  expect(
    table([
      ["a\nb", red],
      ["c", "y"],
    ]),
  ).toBe(`  a\\nb  ${red}\n  c     y`);
});

test("why keeps every text of a pod on its line", () => {
  const refusal = { plugin: "P", reasons: [TWO_LINES] };
  const pod = { node: "", schedulerName: TWO_LINES, message: TWO_LINES, caveat: TWO_LINES };
  const nodes = [{ node: "n", refusals: [refusal], scores: [], total: 0 }];
  for (const verdicts of [
    { everywhere: refusal, nodes: [] },
    { everywhere: undefined, nodes },
  ])
    expect(formatExplanation(PLAIN, "default/a", { ...pod, ...verdicts }).slice(1)).toEqual(
      Array(3).fill(expect.stringContaining(ONE_LINE)),
    );
});

test("alarms.txt has no control characters, and an unescaped line of an earlier release still accepts its alarm", () => {
  const plan = { kind: "write-error", actions: [] } as const;
  const finding = {
    kind: "state",
    text: "",
    differences: [{ object: "a\u001b[2J\u202e", path: "value", expected: "1", actual: "2" }],
  } as const;
  const lines = toAcceptFileLines(plan, finding);
  expect(lines).toEqual(["write-error state a\\u001b[2J\\u202e value"]);
  for (const line of [...lines, "write-error state a\u001b[2J\u202e value"])
    expect(new AcceptedFindings(line).accept(plan, finding)).toBe(true);
});
