import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { parse } from "yaml";

const PAGE = readFileSync("test/long-runs.md", "utf8");
const documented = [...PAGE.matchAll(/^\| `(npm run [^`]+)` \|/gm)].map(([, command = ""]) => command);

test("each long run is needed by some change, and no other", () => {
  const [, guide = ""] = PAGE.split(/^## /m);
  const needs = guide.split("\n").map((line) => line.split("|")[2] ?? "");
  const needed = needs.flatMap((cell) => [...cell.matchAll(/`([^`]+)`/g)].map(([, name]) => name));
  const names = documented.map((command) => /^npm run (\S+(?: -- (?!put)[a-z]+)?)/.exec(command)?.[1]);
  expect(new Set(needed)).toEqual(new Set([...names, "try", "run --chaos"]));
});

test("each long run of test/long-runs.md is in the nightly workflow, and no other", () => {
  expect(documented.length).toBeGreaterThan(20);
  expect(parse(readFileSync(".github/workflows/nightly.yml", "utf8")).jobs.long.strategy.matrix.command).toEqual(documented);
});
