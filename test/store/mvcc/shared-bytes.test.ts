import { expect, onTestFinished, test, vi } from "vitest";
import { latin1 } from "../../../src/lib/base/index.ts";
import { createMvcc } from "../../../src/store/mvcc/index.ts";
import { HISTORY_CACHE_BYTES_MAX, RANGE_CACHED_BYTES_MAX } from "../../../src/store/mvcc/limits.ts";
import { meta } from "../../conformance/backend.ts";
import { place } from "../backend/place.ts";
import { compact, fresh, get, options, put, settle, TestSpace, TestStream, watching } from "./kit.ts";

test("events and ranges stay whole after the checkpoint has released their packs", async () => {
  const backend = await (await place()).open();
  onTestFinished(() => backend.close());
  const mvcc = createMvcc(options(new TestSpace(), { space: backend }));
  const client = new TestStream(mvcc);
  client.stream.create(watching("k", "l"));
  const values = Array.from({ length: 60 }, (_, n) => String(n % 10).repeat([10, 9_000, RANGE_CACHED_BYTES_MAX / 8][n % 3] ?? 0));
  for (const [n, value] of values.entries()) mvcc.apply(put(`k${100 + n}`, value));
  const before = mvcc.range(get("k", "l")).kvs;
  await backend.checkpoint(meta(1));
  const events = client.take().flatMap((response) => response.events.map(({ kv }) => kv));
  for (const kvs of [before, events, mvcc.range(get("k", "l")).kvs])
    expect(kvs.map(({ value }, n) => latin1(value) === values[n])).toEqual(values.map(() => true));
});

test("a repeated range that takes most of the cache stops reading the backend", () => {
  const { mvcc, space } = fresh();
  for (let n = 100; n < 200; n++) mvcc.apply(put(`k${n}`, "x".repeat(60_000)));
  mvcc.range(get("k", "l"));
  const read = vi.spyOn(space, "get");
  expect(mvcc.range(get("k", "l")).kvs).toHaveLength(100);
  expect(read).not.toHaveBeenCalled();
});

function withHistory() {
  const { mvcc, space } = fresh();
  for (const value of "abcd") mvcc.apply(put("k", value));
  const catchUp = (startRevision: number) => {
    const client = new TestStream(mvcc);
    client.stream.create(watching("k", "", { startRevision, prevKv: true }));
    settle(mvcc);
    return client
      .take()
      .flatMap(({ events }) => events.map(({ kv, prevKv }) => `${prevKv ? latin1(prevKv.value) : ""}>${latin1(kv.value)}`));
  };
  return { mvcc, space, catchUp };
}

test("history is read once for watchers that catch up one after the other", () => {
  const { space, catchUp } = withHistory();
  const first = [catchUp(3), catchUp(4)];
  const read = vi.spyOn(space, "get");
  expect([catchUp(3), catchUp(4)]).toEqual(first);
  expect(read).not.toHaveBeenCalled();
});

test("shared history follows compactions and writes", () => {
  const { mvcc, catchUp } = withHistory();
  expect(catchUp(4)).toEqual(["b>c", "c>d"]);
  mvcc.apply(compact(4));
  expect(catchUp(4)).toEqual([">c", "c>d"]);
  mvcc.apply(put("k", "e"));
  expect(catchUp(4)).toEqual([">c", "c>d", "d>e"]);
});

test("history that is larger than the limit is not kept", () => {
  const { mvcc, space, catchUp } = withHistory();
  mvcc.apply(put("k", "x".repeat(HISTORY_CACHE_BYTES_MAX)));
  catchUp(4);
  const read = vi.spyOn(space, "get");
  catchUp(4);
  expect(read).toHaveBeenCalled();
});
