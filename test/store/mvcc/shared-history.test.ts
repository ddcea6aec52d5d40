import { expect, test } from "vitest";
import { latin1 } from "../../../src/lib/base/index.ts";
import type { Mvcc } from "../../../src/store/mvcc/index.ts";
import { CATCH_UP_BATCH_BYTES } from "../../../src/store/mvcc/limits.ts";
import { compact, del, fresh, put, settle, sweep, TestStream, txn, watching } from "./kit.ts";

/** Returns the work of catching up, in hundreds of records. */
function workToCatchUp(watchers: number): number {
  const { mvcc } = fresh();
  for (let n = 0; n < 10 * watchers; n++) mvcc.apply(put(`p${n % watchers}/`));
  const client = new TestStream(mvcc);
  for (let n = 0; n < watchers; n++) client.stream.create(watching(`p${n}/`, `p${n}0`, { startRevision: 2 }));
  let work = 1;
  while (mvcc.watches.catchUp(100) === "more") work++;
  expect(client.take().flatMap(({ events }) => events)).toHaveLength(10 * watchers);
  return work;
}

test("ten times the prefix watchers and changes take at most 15 times the work", () => {
  expect(workToCatchUp(3_000)).toBeLessThanOrEqual(15 * workToCatchUp(300));
});

test("watchers of any range and revision get exactly their events, while the sorted blocks grow, get holes and are joined", () => {
  const { mvcc } = fresh();
  const written: { key: string; revision: number }[] = [];
  for (let round = 0; round < 4; round++) {
    for (let n = 0; n < 2_000; n++) {
      const keys = [0, 1, 2].map((i) => `k${100 + (((written.length + i) * 7_919) % 900)}`);
      mvcc.apply(txn({ success: keys.map((key) => put(key)) }));
      written.push(...keys.map((key) => ({ key, revision: mvcc.revision() })));
    }
    for (const keptRevisions of [1_900, 700]) {
      for (let n = 0; n < 20; n++) {
        const [from, to] = [`k${100 + 31 * n}`, n === 19 ? "l" : `k${101 + 31 * n + n * n}`.replace(/k\d{4}/, "l")];
        const startRevision = mvcc.revision() - keptRevisions + 13 * n;
        const wanted = written.filter(({ key, revision }) => from <= key && key < to && revision >= startRevision);
        const events = catchUp(mvcc, watching(from, to, { startRevision }), 1 + 9 * n).flat();
        expect(`${events.map(({ kv }) => latin1(kv.key) + kv.modRevision)}`).toBe(`${wanted.map(({ key, revision }) => key + revision)}`);
      }
      mvcc.apply(compact(mvcc.revision() - 700));
      sweep(mvcc);
    }
  }
});

function catchUp(mvcc: Mvcc, request: ReturnType<typeof watching>, recordsMax = 1_000) {
  const client = new TestStream(mvcc);
  client.stream.create(request);
  client.take();
  settle(mvcc, recordsMax);
  client.stream.close();
  return client.take().map(({ events }) => events);
}

test.each([
  ["deletions", [del("k0"), del("k1"), del("k2"), del("k3"), del("k4")], [3, 2]],
  ["overwrites", [put("k0"), put("k1"), put("k2"), put("k3")], [3, 1]],
  ["a revision beyond the limit", [del("k0"), del("k1", "k5"), put("k0")], [1, 4, 1]],
])("previous values count towards a response's limit, and revisions stay whole: %s", (_, commands, sizes) => {
  const { mvcc } = fresh();
  for (let n = 0; n < 5; n++) mvcc.apply(put(`k${n}`, "x".repeat(CATCH_UP_BATCH_BYTES * 0.3)));
  const startRevision = mvcc.revision() + 1;
  for (const command of commands) mvcc.apply(command);
  expect(catchUp(mvcc, watching("k", "l", { startRevision, prevKv: true })).map(({ length }) => length)).toEqual(sizes);
});
