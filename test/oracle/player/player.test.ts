// Tier quick: it is cheap for its folder.
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { SCENARIOS } from "../paths.ts";
import { EtcdMasks } from "./mask-etcd.ts";
import { maskJson } from "./mask-json.ts";
import { maskText } from "./mask-text.ts";
import { formatScenario, parseScenario } from "./scenario.ts";
import { judge, parseAllowed } from "./verdict.ts";

test("a step has its headers, input and answers", () => {
  const [step] = parseScenario("@ POST /a\n: Accept: b\n| {}\n= 200\n  ok\n");
  expect(step).toMatchObject({ kind: "request", text: "POST /a", headers: ["Accept: b"], input: ["{}"], answers: ["= 200", "  ok"] });
  expect(() => parseScenario("  stray")).toThrow("belongs to no step");
});

test("every scenario is written back as it was read", () => {
  const files = readdirSync(SCENARIOS, { recursive: true, encoding: "utf8" }).filter((name) => name.endsWith(".scn"));
  expect(files.length).toBeGreaterThan(100);
  const textOf = (name: string): string => readFileSync(join(SCENARIOS, name), "utf8");
  expect(files.filter((name) => formatScenario(parseScenario(textOf(name))) !== textOf(name))).toEqual([]);
});

test.each([
  ["web-5d78c9869d-x7k2p at 10.0.0.7", "web-<hash>-<5> at <ip>"],
  ["NAME   AGE\nweb    3m2s", "NAME  AGE\nweb  <age>"],
  ['Invalid value: {"A":{}}: no', "Invalid value: <object>: no"],
  ["replicas: 3 on 127.0.0.1", "replicas: 3 on 127.0.0.1"],
])("text %j is masked as %j", (text, masked) => expect(maskText(text)).toBe(masked));

test("JSON is sorted and masked", () => {
  const masked = maskJson({ uid: "u", managedFields: [], nodePort: 80, resourceVersion: "7" }, { keepsManagedFields: false });
  expect(JSON.stringify(masked)).toBe('{"nodePort":80,"resourceVersion":"<rv>","uid":"<uid>"}');
});

test("etcd's revisions count from the start, and equal IDs get one name", () => {
  const masked = new EtcdMasks(10).json({ leader: "5", member_id: "5", revision: "12" });
  expect(masked).toEqual({ leader: "<leader>", member_id: "<leader>", revision: "R0+2" });
});

test("a wrong answer fails unless its step is allowed to differ", () => {
  const comparisons = ["a", "b", "c"].map((line, i) => ({ id: String(i + 1), title: "$ x", expected: ["a"], actual: [line] }));
  const verdict = judge("f.scn", comparisons, parseAllowed("# f.scn#3\nf.scn#2  a reason\n"));
  expect(verdict).toEqual({ same: 1, allowed: 1, differ: 1, reports: ["\nf.scn#3  $ x\n    got      c\n    expected a"] });
});
