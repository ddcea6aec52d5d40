// Tier long: it is a short form of `npm run soak`.
import { expect, test } from "vitest";
import { missingProgram } from "../kit/missing.ts";
import { lacks } from "../kit/needs.ts";
import { runSoak, soakText } from "./run.ts";

test("ordinary clients of several languages lose none of their requests, whatever their size", async () => {
  const results = await runSoak(6_000);
  expect(
    results.filter((r) => r.lost > 0),
    soakText(results),
  ).toEqual([]);
  expect(results.length).toBeGreaterThanOrEqual(4);
}, 600_000);

// The soak plays the clients whose languages the machine has. The others are named among the run's skips.
for (const program of ["python3", "curl", "go"]) if (lacks(missingProgram(program))) test.skip(`the client of ${program}`);
