import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { merge, toPatch } from "../../../src/dashboard/ui/explorer/edit/merge.ts";
import { pathAt } from "../../../src/dashboard/ui/explorer/edit/place.ts";
import { lineOf, lineOfSyntaxError, writeYaml } from "../../../src/dashboard/ui/explorer/edit/yaml.ts";
import { runsIn } from "../../../src/dashboard/ui/parts/ansi.ts";
import { diff } from "../../../src/dashboard/ui/parts/text-diff.ts";
import { summarizeSides } from "../../../src/dashboard/ui/time/values.ts";
import { parseManifestDocuments, parseManifestSteps } from "../../../src/kube/schema/index.ts";
import { RUN_SEED } from "../../kit/seeds.ts";

describe("YAML in the page", () => {
  test("what the editor writes is read back unchanged by the client's parser", async () => {
    const words = [
      "<<",
      " ",
      "\n",
      "\t",
      "\r",
      "a",
      "yes",
      "n",
      "~",
      "0",
      "1",
      "0o7",
      "0X1",
      "e3",
      "_",
      ".",
      "-",
      ":",
      "#",
      "=",
      "\u2028",
      "\u0085",
      "2026-01-02",
    ];
    const text = fc.array(fc.constantFrom(...words), { maxLength: 4 }).map((parts) => parts.join(""));
    const leaf = fc.oneof(text, text, fc.constantFrom(2n ** 63n - 1n, 1.5, 1e-7, null, true));
    await fc.assert(
      fc.property(fc.dictionary(text, fc.oneof(leaf, fc.array(leaf, { maxLength: 2 })), { maxKeys: 3, noNullPrototype: true }), (data) => {
        expect(parseManifestDocuments(writeYaml({ data }))).toEqual([{ data }]);
      }),
      { seed: RUN_SEED, numRuns: 300, examples: [[{ "<<": { a: 1 } as never, blank: " \n" }]] },
    );
  });
  test.each([
    ["a: 1\nb: [\nc: 2\n", 4],
    ["a: 1\n---\nb: 1\nc: !!int x\n", 2],
    ["a: 1\n---\nb: 1\nb: 2\n", 4],
  ])("what is wrong in %j has its line", (text, line) => {
    const read = () => parseManifestDocuments(text);
    expect(read).toThrow(expect.toSatisfy(({ message }: Error) => lineOfSyntaxError(text, message) === line));
  });
  test("a long text is parsed in steps, and the library does not search its maps for repeated keys", () => {
    const text = Array.from({ length: 1_000 }, (_, i) => `k${i}: v\n`).join("");
    expect([...parseManifestSteps(text)].length).toBeGreaterThan(10);
    expect(() => parseManifestDocuments(`${text}k0: again`)).toThrow('line 1001: key "k0" already set in map');
  });
  test("a field of a later object has its line in the whole text", () =>
    expect(lineOf("---\n# nothing\n--- # one\na: 1\n---\nitems:\n- a: 1\n- a: 2\n", "items[1].a", 1)).toBe(8));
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
  test.each([
    { mine: "abm", theirs: "tab", merged: "tabm" },
    { mine: "abm", theirs: "ba", merged: "bam" },
    { mine: "mab", theirs: "atb", merged: "matb" },
    { mine: "ba", theirs: "tab", merged: "tba" },
    { mine: "b", theirs: "tab", merged: "tb" },
  ])("the named items ab keep both orders: $mine and $theirs give $merged", ({ mine, theirs, merged }) => {
    const named = (names: string) => [...names].map((name) => ({ name }));
    expect(merge({ base: named("ab"), mine: named(mine), theirs: named(theirs) })).toEqual({ value: named(merged), conflicts: [] });
  });
});

test("a patch tests and replaces only what differs", () => {
  const before = { labels: { "a/b": "1", gone: "x" }, list: [1], status: { n: 1 } };
  expect(toPatch(before, { labels: { "a/b": "2", constructor: null }, list: [1], status: { n: 1 } })).toEqual([
    { op: "test", path: "/labels/a~1b", value: "1" },
    { op: "add", path: "/labels/a~1b", value: "2" },
    { op: "test", path: "/labels/constructor", value: null },
    { op: "add", path: "/labels/constructor", value: null },
    { op: "test", path: "/labels/gone", value: "x" },
    { op: "remove", path: "/labels/gone" },
  ]);
});

test("the summary of a change shows where its sides differ", () => {
  const start = "x".repeat(100);
  expect(summarizeSides({ path: "", before: `${start}a`, after: `${start}b` })).toMatch(/^…x{15}a → …x{15}b$/);
  expect(summarizeSides({ path: "", before: 80, after: "80" })).toBe('80 → "80"');
  expect(summarizeSides({ path: "", before: "\u0001", after: "a" })).toBe('"\\u0001" → a');
});

test("a difference shows what changed and a little around it", () => {
  const before = Array.from({ length: 20 }, (_, i) => `line ${i}`);
  const after = before.with(10, "changed").toSpliced(15, 1);
  const shown = diff(before.join("\n"), after.join("\n")).map(({ kind, text }) => `${kind} ${text}`.trim());
  expect(shown.filter((line) => !line.startsWith("same"))).toEqual(["old line 10", "new changed", "old line 15", "gap"]);
  expect(shown).toHaveLength(14);
  expect(diff("a\n", "a\n")).toEqual([]);
  expect(diff("a\n", "a")).not.toEqual([]);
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
