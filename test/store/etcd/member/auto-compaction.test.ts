import { expect, test } from "vitest";
import { AutoCompaction } from "../../../../src/store/etcd/member/upkeep/auto-compaction.ts";

test("a compaction whose proposal was lost is proposed again, until the store has it", () => {
  const proposed: number[] = [];
  let compactRevision = -1;
  const member = {
    isLeader: true,
    mvcc: { revision: () => 110, compactRevision: () => compactRevision },
    propose: async ({ revision }: { readonly revision: number }) => void proposed.push(revision),
  };
  const compaction = new AutoCompaction({ kind: "revision", retention: 10 }, member as never);
  compaction.run();
  compaction.run();
  compactRevision = 100;
  compaction.run();
  expect(proposed).toEqual([100, 100]);
});
