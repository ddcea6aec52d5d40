// Needs Unix: it pauses processes.
// Tier long: it is a short form of `npm run chaos -- parity`, and repeats on real masters what test/testing checks in memory.
import { expect, test } from "vitest";
import { runParity } from "./parity/run.ts";

test("faulty and correct clients fare the same in memory as on real masters", async () => {
  const played: string[] = [];
  expect(await runParity((line) => played.push(line))).toEqual([]);
  expect(played).toHaveLength(8);
}, 600_000);
