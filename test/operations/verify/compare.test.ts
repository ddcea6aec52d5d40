import { expect, test } from "vitest";
import { comparePairs, evaluateComparisons, type Replica } from "../../../src/operations/verify/compare.ts";

interface Shape {
  /** The member's hash at each revision. A revision without an entry counts as compacted. */
  readonly hashes: Readonly<Record<number, number>>;
  readonly revision?: number;
  readonly index?: number;
  readonly compacted?: number;
}

async function verdicts(voters: number, ...shapes: readonly Shape[]): Promise<string> {
  const replicas = shapes.map(({ hashes, revision = 9, index = revision, compacted = 0 }, at): Replica => {
    const hashAt = async (hashRevision: number) => {
      const hash = hashes[hashRevision];
      if (hash === undefined) throw new Error("compacted");
      return { hash, hashRevision, compactRevision: compacted };
    };
    return { name: `m${at + 1}`, directory: undefined, appliedIndex: index, revision, compareRevision: revision, hashAt };
  });
  return evaluateComparisons(replicas, await comparePairs(replicas), voters)
    .map(({ subject, verdict }) => `${subject} ${verdict}`)
    .join(", ");
}
const [A, B, C] = [{ hashes: { 5: 1, 9: 1 } }, { hashes: { 5: 1, 9: 2 } }, { hashes: { 5: 1, 9: 3 } }];
const OLD = { hashes: { 5: 1 }, revision: 5 };

test.each([
  ["two of five differ", 5, [A, B, A, C, A], "m1 sound, m2 unsound, m3 sound, m4 unsound, m5 sound"],
  ["two of three are at hand, and differ", 3, [A, B], "cluster unsound"],
  ["two against one are no majority of five", 5, [A, A, B], "cluster unsound"],
  ["a member from before the difference decides nothing", 3, [A, B, OLD], "cluster unsound"],
  ["a member that is behind is compared where it is", 3, [A, A, OLD], "m1 sound, m2 sound, m3 sound"],
  ["a member that skipped the newest writes differs", 3, [A, A, { ...OLD, index: 9 }], "m1 sound, m2 sound, m3 unsound"],
  ["another compaction is no difference", 3, [A, A, { ...B, compacted: 3 }], "m1 sound, m2 sound, m3 unknown"],
  ["a revision that is compacted is no difference", 3, [{ hashes: { 9: 1 } }, { hashes: { 9: 1 } }, OLD], "m1 sound, m2 sound, m3 unknown"],
] as const)("%s", async (_, voters, shapes, expected) => {
  expect(await verdicts(voters, ...shapes)).toBe(expected);
});
