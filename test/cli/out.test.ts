// Control characters in untrusted strings must be escaped before they reach a terminal.
import { expect, test } from "vitest";
import { processOut } from "../../src/cli/out.js";
import { paint } from "../../src/cli/style.js";
import { createNodeLog } from "../../src/lib/host/node/index.js";

const HOSTILE = "a\u001b]0;title\u0007b\u009b2J\u001b[8m\rc\u007f";
const ESCAPED = "a\\u001b]0;title\\u0007b\\u009b2J\\u001b[8m\\u000dc\\u007f";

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
