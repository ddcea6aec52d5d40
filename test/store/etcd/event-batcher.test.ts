import { setImmediate } from "node:timers/promises";
import * as fc from "fast-check";
import { expect, onTestFinished, test, vi } from "vitest";
import type { WatchResponse } from "../../../src/store/etcd/api/index.ts";
import { EventBatcher } from "../../../src/store/etcd/rpc/event-batcher.ts";
import { BATCHED_BYTES_MAX, BATCHED_TOTAL_BYTES_MAX, BATCHED_WAIT_MS_MAX } from "../../../src/store/etcd/rpc/limits.ts";

const idsOf = (from: number, to: number) => Array.from({ length: to - from }, (_, at) => BigInt(from + at));
const at = (revision: number, bytes = 1) =>
  ({ header: { revision }, events: [{ kv: { modRevision: revision, value: new Uint8Array(bytes) } }] }) as unknown as WatchResponse;

function recording() {
  const sent: { ids: readonly bigint[]; header: number; revisions: number[] }[] = [];
  const batcher = new EventBatcher(({ header, events }, ids) =>
    sent.push({ ids, header: header.revision, revisions: events.map(({ kv }) => kv.modRevision) }),
  );
  return { sent, batcher };
}

test("many watchers get the revisions of a turn in one response, without a further call", async () => {
  const { sent, batcher } = recording();
  const groups = [idsOf(0, 10), idsOf(10, 20)];
  for (const revision of [2, 3]) for (const ids of groups) batcher.add(at(revision), ids);
  await setImmediate();
  expect(sent).toEqual(groups.map((ids) => ({ ids, header: 3, revisions: [2, 3] })));
});

test("a quiet stream's event leaves at once, and those that follow closely leave together", async () => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] });
  onTestFinished(() => void vi.useRealTimers());
  const { sent, batcher } = recording();
  const deliver = async (revision: number) => {
    batcher.add(at(revision), idsOf(0, 1_000));
    await setImmediate();
    return sent.flatMap(({ revisions }) => revisions.join());
  };
  expect([await deliver(2), await deliver(3), await deliver(4)]).toEqual([["2"], ["2"], ["2"]]);
  vi.advanceTimersByTime(2 * BATCHED_WAIT_MS_MAX);
  expect(await deliver(5)).toEqual(["2", "3,4", "5"]);
});

test("a single watcher does not wait, and nor do more bytes than the limit", () => {
  const { sent, batcher } = recording();
  batcher.add(at(2), [1n]);
  for (const revision of [3, 4]) batcher.add(at(revision, BATCHED_BYTES_MAX / 16), idsOf(0, 10));
  expect(sent.map(({ revisions }) => revisions)).toEqual([[2], [3]]);
});

test("however watchers are grouped, each gets every revision once and in order", async () => {
  const cuts = fc.array(fc.constantFrom(1, 10, 15), { maxLength: 12 });
  const property = fc.property(cuts, (cutAt) => {
    const { sent, batcher } = recording();
    for (const [revision, cut] of cutAt.entries()) for (const ids of [idsOf(0, cut), idsOf(cut, 30)]) batcher.add(at(revision), ids);
    batcher.flush();
    for (const id of idsOf(0, 30))
      expect(sent.flatMap(({ ids, revisions }) => (ids.includes(id) ? revisions : []))).toEqual([...cutAt.keys()]);
  });
  await fc.assert(property);
});

test("all streams together hold back a limited number of bytes, in each turn anew", async () => {
  for (let turn = 0; turn < 2; turn++) {
    await setImmediate();
    const streams = Array.from({ length: 100 }, recording);
    for (const { batcher } of streams) batcher.add(at(2, 10_000), idsOf(0, 10));
    expect(streams.filter(({ sent }) => sent.length === 0)).toHaveLength(Math.floor(BATCHED_TOTAL_BYTES_MAX / 100_000));
  }
});
