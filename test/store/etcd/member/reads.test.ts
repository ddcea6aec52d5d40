import { expect, test } from "vitest";
import type { Index } from "../../../../src/lib/base/index.ts";
import { READ_OVERLAP_MS } from "../../../../src/store/etcd/member/limits.ts";
import { Reads } from "../../../../src/store/etcd/member/requests/reads.ts";

const INDEX = 1 as Index;

test("over a slow link a read starts its own round instead of waiting for the one in flight", () => {
  const reads = new Reads(500, 0);
  const done: string[] = [];
  const read = (name: string) => reads.wait(7_000).tell({ done: () => done.push(name), failed: () => {} });
  read("first");
  const first = reads.nextRound(0) as number;
  expect(reads.nextRound(READ_OVERLAP_MS), "no read waits").toBeUndefined();
  read("second");
  expect([reads.nextRound(READ_OVERLAP_MS - 1), reads.msUntilRetry(READ_OVERLAP_MS - 1)]).toEqual([undefined, 1]);
  const second = reads.nextRound(READ_OVERLAP_MS) as number;
  reads.answered(first, INDEX, INDEX);
  expect(done, "an earlier round confirms no later read").toEqual(["first"]);
  reads.answered(second, INDEX, INDEX);
  expect([done, reads.slow]).toEqual([["first", "second"], 0]);
});
