import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { parse } from "yaml";

test("each long run of CONTRIBUTING.md is in the nightly workflow, and no other", () => {
  const [, section = ""] = readFileSync("CONTRIBUTING.md", "utf8").split(/^## Long runs$/m);
  const documented = [...(section.split(/^## /m)[0] ?? "").matchAll(/^\| `([^`]+)` \|/gm)].map(([, command]) => command);
  expect(documented.length).toBeGreaterThan(20);
  expect(parse(readFileSync(".github/workflows/nightly.yml", "utf8")).jobs.long.strategy.matrix.command).toEqual(documented);
});
