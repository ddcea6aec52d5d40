import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { lineRangeOf, nameMutant } from "./source.ts";
import { TARGETS } from "./targets.ts";
import { judgeFile } from "./verdict.ts";

const SOURCE = "export function f(a) {\n  if (a < 1) return;\n  g();\n  if (a < 1) return;\n}\nconst g = () => 1;\n";
const NAME = "f: if («a < 1 → true») return;";
const mutantAt = (line: number, status = "Survived") => ({
  location: { start: { line, column: 7 }, end: { line, column: 12 } },
  replacement: "true",
  status,
});
const judge = (status: string, why?: string) =>
  judgeFile("f.ts", { source: SOURCE, mutants: [mutantAt(2, status)] }, why === undefined ? [] : [{ why, mutants: [NAME] }]);

test("a mutant keeps its name when lines are added above it, and an equal line gets another", () => {
  expect(nameMutant(SOURCE, mutantAt(2))).toBe(NAME);
  expect(nameMutant(`// One more line.\n${SOURCE}`, mutantAt(3))).toBe(NAME);
  expect(nameMutant(SOURCE, mutantAt(4))).toBe(NAME.replace("f:", "f #2:"));
});

test("a function's lines end before the next declaration, and an unknown function is an error", () => {
  expect([lineRangeOf(SOURCE, "f"), lineRangeOf(SOURCE, "g")]).toEqual(["1-5", "6-7"]);
  expect(() => lineRangeOf(SOURCE, "h")).toThrow("no top-level declaration is named h");
});

test("a private method's lines end at its brace", () => {
  expect(lineRangeOf("class A {\n  #f(a) {\n    if (a) {\n    }\n  }\n  #g() {\n  }\n}\n", "#f")).toBe("2-5");
});

test.each([
  ["Killed", undefined, 0],
  ["Survived", "It changes nothing.", 0],
  ["Survived", undefined, 1],
  ["Survived", " ", 1],
  ["NoCoverage", undefined, 1],
  ["RuntimeError", undefined, 1],
  ["Killed", "It changes nothing.", 1],
])("a mutant with the status %s and the reason %j is %i problems", (status, why, problems) => {
  expect(judge(status, why).problems).toHaveLength(problems);
});

test("a file without mutants is a problem", () => {
  expect(judgeFile("f.ts", undefined, []).problems).toEqual(["f.ts: nothing was mutated"]);
});

test("the table names functions that exist, and all explained files are in it", () => {
  const sources = Object.values(TARGETS).flatMap((target) => Object.entries(target.sources));
  for (const [file, names] of sources) {
    const source = readFileSync(file, "utf8");
    for (const name of names === "all" ? [] : names) expect(() => lineRangeOf(source, name), file).not.toThrow();
  }
  const explained = Object.keys(parse(readFileSync("test/mutation/survivors.yaml", "utf8")));
  expect(sources.map(([file]) => file)).toEqual(expect.arrayContaining(explained));
});
