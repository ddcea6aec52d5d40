import { expect, test } from "vitest";
import { Single } from "./single.ts";

test("only voters confirm a read, and it waits for no learner", () => {
  const leader = new Single({ learners: [4, 5] });
  leader.leadSettled();
  leader.do({ kind: "readIndex", context: 7 });
  const readsAfterResponseOf = (member: number) => leader.hear("heartbeatAnswer", member, 1, { round: 1 }).reads.length;
  expect([4, 5, 2].map(readsAfterResponseOf)).toEqual([0, 0, 1]);

  leader.do({ kind: "readIndex", context: 8 });
  expect(leader.hear("heartbeatAnswer", 3, 1, { round: 2 }).reads).toEqual([{ context: 8, index: 1 }]);
});
