// Needs Linux: only there can a program recover the bytes of its arguments.
import { expect, test } from "vitest";
import { describeDifferences, playTrimast, RECORDED, readRecording } from "./compare.ts";
import { generateLines } from "./generate.ts";

test("generated command lines have the output, the exit code and the effect that etcdctl 3.7 had", { timeout: 300_000 }, async () => {
  const lines = generateLines(RECORDED.seed, RECORDED.lines);
  const recorded = readRecording();
  expect(recorded.length, "after a change of the generator, run: npm run beside -- etcdctl --record").toBe(lines.length);
  expect(describeDifferences(lines, recorded, await playTrimast(lines))).toEqual([]);
});
