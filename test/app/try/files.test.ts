import { describe, expect, test } from "vitest";
import { parsePlanFile, parseSteps, titleOf } from "../../../src/app/try/index.js";

describe("steps", () => {
  test.each([
    ["are lines, without comments and blank ones", "#!/bin/sh\n\n# first\na\r\n  b\rc\n", ["a", "b", "c"]],
    ["go on behind a backslash, a pipe and &&", "a \\\n  b |\n  c &&\n  d\ne", ["a \\\n  b |\n  c &&\n  d", "e"]],
    ["include their here-document", "a <<'EOF'\n# kept\n\nEOF\nb", ["a <<'EOF'\n# kept\n\nEOF", "b"]],
    ["know a here-string from a here-document", "a <<<word\nb", ["a <<<word", "b"]],
    [
      "inherit what earlier lines did to the shell",
      'set -e\nNS="a b"\nx\ncd sub\ny',
      ['set -e\nNS="a b"\nx', 'set -e\nNS="a b"\ncd sub\ny'],
    ],
    ["are commands even if they begin with an assignment", "A=1 x\ncd sub && y", ["A=1 x", "cd sub && y"]],
  ])("%s", (_, text, steps) => expect(parseSteps(text)).toEqual(steps));

  test("with an open here-document are refused with their line", () => {
    expect(() => parseSteps("a\nb <<EOF\nc")).toThrow("line 2: the here-document has no line EOF");
  });
  test("are named by their own first line", () => {
    expect(parseSteps("set -e\nkubectl apply -f - <<EOF\nx\nEOF").map(titleOf)).toEqual(["kubectl apply -f - <<EOF"]);
  });
});

describe("a plan's file", () => {
  const scenario = { setup: [], steps: ["a"], invariants: [], nodes: 3, controllers: true, restarts: false, quietMs: 1, patienceMs: 2 };
  const fault = { kind: "kill", side: "api", target: "pods", times: 1 };
  const fileWith = (action: object, more = {}) =>
    JSON.stringify({ formatVersion: 1, scenario, plan: { kind: "kill", text: "", actions: [action] }, ...more });

  test("is read", () => {
    expect(parsePlanFile(fileWith({ before: 0, do: "set", fault })).plan.actions).toEqual([{ before: 0, do: "set", fault }]);
  });
  test("keeps a limit for its steps", () => {
    const text = fileWith({ before: 0, do: "second copy" }, { scenario: { ...scenario, stepLimitMs: 5 } });
    expect(parsePlanFile(text).scenario.stepLimitMs).toBe(5);
  });
  test.each([
    [fileWith({}, { scenario: { ...scenario, stepLimitMs: 0 } }), "scenario.stepLimitMs is missing or not valid"],
    [fileWith({ before: 3, do: "set", fault }), "plan.actions[0].before is missing or not valid"],
    [fileWith({ after: 0, do: "second copy" }), "plan.actions[0].after is missing or not valid"],
    [fileWith({ before: 0, do: "toString" }), "plan.actions[0].do is missing or not valid"],
    [fileWith({ before: 0, do: "set", fault: { ...fault, kind: "no-leader" } }), "plan.actions[0].fault is missing or not valid"],
    [fileWith({ before: 0, do: "second copy", times: 2 }), "plan.actions[0].times is unknown"],
    [fileWith({}, { scenario: { ...scenario, steps: "a" } }), "scenario.steps is missing or not valid"],
    [fileWith({}, { formatVersion: 2 }), "written by a newer Trimast"],
    ["[]", "the file is missing, or no object"],
  ])("that is wrong names the field: %#", (text, message) => expect(() => parsePlanFile(text)).toThrow(message));
});
