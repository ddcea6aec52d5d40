// A watch that lags gets its events in several responses. Each header has the store's newest revision, which is ahead of the events.
import { expect, onTestFinished, test } from "vitest";
import { Cacher, ObjectStore } from "../../../../src/control-plane/apiserver/storage/index.ts";
import { REWATCH_PAUSE_MS } from "../../../../src/control-plane/apiserver/storage/limits.ts";
import { utf8 } from "../../../../src/lib/base/index.ts";
import { SILENT } from "../../../../src/lib/host/index.ts";
import { EtcdError, type WatchCreateRequest, type WatchResponse, type WatchSink } from "../../../../src/store/etcd/api/index.ts";
import { violation } from "../../../kit/violation.ts";
import { ManualClock, settle } from "../../../kube/client/manual-clock.ts";

const NEWEST = 5;
const isResolved = (promise: Promise<unknown>): Promise<boolean> => Promise.race([promise.then(() => true), settle().then(() => false)]);

/** Starts a cache that has listed revision 1, and whose watch has yet to deliver the revisions up to `NEWEST`. */
async function beginCatchUp() {
  const clock = new ManualClock();
  const header = { revision: NEWEST };
  const watches: { readonly sink: WatchSink; readonly startRevision: number }[] = [];
  const etcd = {
    range: async () => ({ header, kvs: [], more: false, count: 0 }),
    watch: (_: unknown, sink: WatchSink) => ({
      create: ({ startRevision }: WatchCreateRequest) => watches.push({ sink, startRevision }),
      requestProgress: () => {},
      close: () => {},
    }),
  };
  const deliver = (revisions: readonly number[], more: Partial<WatchResponse> = {}): void => {
    const kvs = revisions.map((modRevision) => ({ key: utf8(`/registry/configmaps/ns/${modRevision}`), value: utf8("{}"), modRevision }));
    watches.at(-1)?.sink.deliver({ header, compactRevision: 0, events: kvs.map((kv) => ({ type: "put", kv })), ...more } as never);
  };
  const cacher = new Cacher(new ObjectStore(etcd as never, clock), clock, SILENT);
  onTestFinished(() => cacher.stop());
  const started = cacher.start();
  await settle();
  deliver([], { created: true });
  return { cacher, clock, started, watches, deliver };
}

test("the cache's revision is that of its last event, until a progress notification arrives", async () => {
  const { cacher, deliver } = await beginCatchUp();
  const revisions = [cacher.revision];
  for (const part of [[2, 3], [4], []]) {
    deliver(part);
    revisions.push(cacher.revision);
  }
  expect(revisions, violation("the cache reports a revision that it lacks")).toEqual([1, 3, 4, NEWEST]);
});

test("the start, consistent reads and progress announcements wait for the last part", async () => {
  const { cacher, clock, started, deliver } = await beginCatchUp();
  const waits: Promise<unknown>[] = [started, cacher.current(), cacher.waitFor(4), cacher.announceProgress()];
  await clock.advance(0);
  deliver([2, 3]);
  expect(await Promise.all(waits.map(isResolved)), violation("a read is stale")).toEqual([false, false, false, false]);
  deliver([4, 5]);
  expect([await Promise.all(waits), cacher.size]).toEqual([[undefined, true, true, NEWEST], 4]);
});

test.each(["closed", "canceled"])("a watch that is %s between two parts resumes after its last event", async (end) => {
  const { clock, watches, deliver } = await beginCatchUp();
  deliver([2, 3]);
  if (end === "closed") watches[0]?.sink.closed(new EtcdError("timeoutConnectionLost"));
  else deliver([], { canceled: true });
  await clock.advance(REWATCH_PAUSE_MS);
  const starts = watches.map(({ startRevision }) => startRevision);
  expect(starts, violation("the cache skips events")).toEqual([2, 4]);
});
