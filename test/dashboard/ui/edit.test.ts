import { describe, expect, test } from "vitest";
import { diff } from "../../../src/dashboard/ui/explorer/edit/diff.ts";
import { merge } from "../../../src/dashboard/ui/explorer/edit/merge.ts";
import { pathAt } from "../../../src/dashboard/ui/explorer/edit/place.ts";
import { lineOf, readYaml, writeYaml } from "../../../src/dashboard/ui/explorer/edit/yaml.ts";
import { runsIn } from "../../../src/dashboard/ui/parts/ansi.ts";
import { encodeJson } from "../../../src/lib/base/json/index.ts";

describe("YAML in the page", () => {
  test("values survive the way through the editor, long numbers too", () => {
    const json =
      '{"long":9223372036854775807,"yes":"yes","time":"2026-01-02T03:04:05Z","clock":"12:30","zero":"010","lines":"a\\nb\\n","n":1.5,"none":null}';
    const object = readYaml(json);
    if (object.kind === "wrong") throw new Error(object.message);
    const again = readYaml(writeYaml(object.value));
    expect(again.kind === "object" && encodeJson(again.value)).toBe(json);
  });
  test("it reads what kubectl reads: YAML 1.1 without its times", () => {
    const read = readYaml("a: yes\nb: 12:30\nc: 2026-01-02\n");
    expect(read.kind === "object" && encodeJson(read.value)).toBe('{"a":true,"b":"12:30","c":"2026-01-02"}');
  });
  test("what is wrong has its line", () => {
    expect(readYaml("a: 1\nb: [\nc: 2\n")).toMatchObject({ kind: "wrong", line: 3 });
    expect(readYaml("- a\n")).toMatchObject({ kind: "wrong", line: 1 });
  });
  const TEXT = "spec:\n  containers:\n    - name: a\n      image: b\n  labels:\n    example.com/x: y\n";
  test.each([
    ["spec.containers[0].image", 4],
    ["spec.labels[example.com/x]", 6],
    ["spec.containers[0].ports[2].port", 3],
    ["spec.labels", 5],
    ["status", 1],
  ])("%s is in line %i", (field, line) => expect(lineOf(TEXT, field)).toBe(line));

  test.each([
    { name: "a field", line: 3, path: ["spec", "containers", "[]", "image"] },
    { name: "the first field of an element", line: 2, path: ["spec", "containers", "[]", "name"] },
    { name: "after a list", line: 5, path: ["spec", "labels", "example.com/x"] },
  ])("the place of $name", ({ line, path }) => expect(pathAt(TEXT.split("\n"), line)).toEqual(path));
  test("the place of an element whose list is as far left as its field, and of an empty line", () => {
    const lines = ["spec:", "  containers:", "  - name: a", "  - name: b", "    image: c", "    "];
    expect(pathAt(lines, 4)).toEqual(["spec", "containers", "[]", "image"]);
    expect(pathAt(lines, 5)).toEqual(["spec", "containers", "[]"]);
  });
});

describe("two people change an object", () => {
  const base = { spec: { replicas: 1, image: "a", list: [1] }, status: { ready: 1 } };
  test("both changes are kept", () => {
    const mine = { spec: { replicas: 2, image: "a", list: [1] }, status: { ready: 1 } };
    const theirs = { spec: { replicas: 1, image: "b", list: [1] }, status: { ready: 0, more: true } };
    expect(merge({ base, mine, theirs })).toEqual({
      value: { spec: { replicas: 2, image: "b", list: [1] }, status: { ready: 0, more: true } },
      conflicts: [],
    });
  });
  test("what both changed is named, and what one removed stays removed", () => {
    const mine = { spec: { replicas: 2, list: [1, 2] }, status: { ready: 1 } };
    const theirs = { spec: { replicas: 3, image: "a", list: [1] }, status: { ready: 1 } };
    expect(merge({ base, mine, theirs })).toEqual({
      value: { spec: { replicas: 2, list: [1, 2] }, status: { ready: 1 } },
      conflicts: ["spec.replicas"],
    });
  });
});

test("a difference shows what changed and a little around it", () => {
  const before = Array.from({ length: 20 }, (_, i) => `line ${i}`);
  const after = before.with(10, "changed").toSpliced(15, 1);
  const shown = diff(before.join("\n"), after.join("\n")).map(({ kind, text }) => `${kind} ${text}`.trim());
  expect(shown.filter((line) => !line.startsWith("same"))).toEqual(["old line 10", "new changed", "old line 15", "gap"]);
  expect(shown).toHaveLength(14);
  expect(diff("a\n", "a\n")).toEqual([]);
});

test("a log's colours are shown, and all other controls as signs", () => {
  expect(runsIn("\u001b[31mred\u001b[0m \u001b]0;title\u0007<b>\u202e\u001b[2J")).toEqual([
    { text: "red", style: { ink: 1 } },
    { text: " ␛]0;title␇<b>\\u202e", style: {} },
    { text: "␛[2J", style: {} },
  ]);
});

describe("lists of named items", () => {
  const [web, side] = [
    { name: "web", image: "1" },
    { name: "side", image: "1" },
  ];
  const env = [{ name: "A", value: "b" }];
  test.each([
    ["two fields of one item", [{ ...web, env }], [{ ...web, image: "2" }], [{ ...web, image: "2", env }], []],
    ["an item in front, and a changed one", [side, web], [{ ...web, image: "2" }], [side, { ...web, image: "2" }], []],
    ["the same field", [{ ...web, image: "3" }], [{ ...web, image: "2" }], [{ ...web, image: "3" }], ["[web].image"]],
    ["an item that the other one removed", [{ ...web, env }], [side], [side, { ...web, env }], ["[web]"]],
  ])("keep or report the changes of %s", (_, mine, theirs, value, conflicts) => {
    expect(merge({ base: [web], mine, theirs })).toEqual({ value, conflicts });
  });
});
