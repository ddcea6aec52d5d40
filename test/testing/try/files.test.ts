import { describe, expect, test } from "vitest";
import { findUnsupportedInterpreter, formatStepTitle, parsePlanFile, parseSteps } from "../../../src/testing/try/index.ts";
import { IS_WINDOWS } from "../../kit/systems.ts";

// Steps are read by sh or bash.
describe.skipIf(IS_WINDOWS)("steps", () => {
  test.each([
    ["are lines, without comments and blank ones", "#!/bin/sh\n\n# first\na\r\n  b\rc\n", ["a", "b", "c"]],
    ["go on behind a backslash, a pipe and &&", "a \\\n  b |\n  c &&\n  d\ne", ["a \\\n  b |\n  c &&\n  d", "e"]],
    ["include their here-document", "a <<'EOF'\n# kept\n\nEOF\nb", ["a <<'EOF'\n# kept\n\nEOF", "b"]],
    [
      "may span lines",
      "for i in 1 2\ndo a\ndone\nb '{\n}'\nif a\nthen b\nfi",
      ["for i in 1 2\ndo a\ndone", "b '{\n}'", "if a\nthen b\nfi"],
    ],
    ["are not misled by quotes and comments", "a '<<EOF' # |\nb\nEOF", ["a '<<EOF' # |", "b", "EOF"]],
    ["take along what needs no rest", 'set -e\nNS="a b"\nx\ncd sub\ny', ['set -e\nNS="a b"\n#:step\nx', "cd sub\n#:step\ny"]],
    ["are commands even if they begin with an assignment", 'A=1 x\ncd sub && y\nB="$(z)"', ["A=1 x", "cd sub && y", 'B="$(z)"']],
  ])("%s", async (_, text, steps) => expect(await parseSteps(text, "sh")).toEqual(steps));

  test.each([
    ["#!/bin/bash -e", "set -e"],
    ["#! /usr/bin/env -S bash --norc -euo pipefail -x", "set -euo pipefail -x"],
  ])("begin with the options of %s", async (line, set) => expect(await parseSteps(`${line}\na`, "bash")).toEqual([`${set}\n#:step\na`]));
  test("refuse an option that only a shell's start has, and name another interpreter", async () => {
    await expect(parseSteps("#!/bin/bash -l\na", "bash")).rejects.toThrow(/^line 1: .* -l/);
    expect(["#!/usr/bin/env zsh", "#!/bin/sh -", "zsh"].map(findUnsupportedInterpreter)).toEqual(["zsh", undefined, undefined]);
  });
  test("know a here-string from a here-document", async () => {
    expect(await parseSteps("a <<<word\nb", "bash")).toEqual(["a <<<word", "b"]);
  });
  test("repeat earlier settings if each has its own shell", async () => {
    expect(await parseSteps("cd sub\nx\ny", undefined)).toEqual(["cd sub\nx", "cd sub\ny"]);
  });
  test.each(["a\nb <<EOF\nc", "a\nb 'c", "a\ndone\nb"])("that the shell cannot parse are refused with their line: %j", async (text) => {
    await expect(parseSteps(text, "sh")).rejects.toThrow(/^line 2: /);
  });
  test("are named by their own first line", async () => {
    expect((await parseSteps("set -e\nf() {\nx\n}\nkubectl apply -f - <<EOF\nx\nEOF", "sh")).map(formatStepTitle)).toEqual([
      "kubectl apply -f - <<EOF",
    ]);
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
    ["[]", "the file is missing or not an object"],
  ])("that is wrong names the field: %#", (text, message) => expect(() => parsePlanFile(text)).toThrow(message));
});
