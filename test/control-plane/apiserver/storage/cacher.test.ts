// Tier change: it is too slow for the quick tier.
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { Cacher, ObjectStore } from "../../../../src/control-plane/apiserver/storage/index.ts";
import { HISTORY_AT_START, PAGE_KEYS_FIRST, REVISION_OVERLAP_MS } from "../../../../src/control-plane/apiserver/storage/limits.ts";
import { revision, utf8 } from "../../../../src/lib/base/index.ts";
import { SILENT } from "../../../../src/lib/host/index.ts";
import { createNodeClock } from "../../../../src/lib/host/node/index.ts";
import { type MemoryMember, openInMemory } from "../../../../src/master/memory/index.ts";
import { putRequest, rangeRequest, type WatchResponse, type WatchSink } from "../../../../src/store/etcd/api/index.ts";
import { until } from "../../../kit/until.ts";
import { ManualClock, settle } from "../../../kube/client/manual-clock.ts";

const PREFIX = "/registry/configmaps/";
const clock = createNodeClock();
let member: MemoryMember;
let store: ObjectStore;
let cacher: Cacher;
beforeEach(async () => {
  member = await openInMemory();
  store = new ObjectStore(member.api, clock);
  cacher = new Cacher(store, clock, SILENT);
});
afterEach(async () => {
  cacher.stop();
  await member.stop();
});

const create = async (name: string): Promise<number> => {
  const written = await store.create(`${PREFIX}${name}`, utf8("{}"));
  if (written.kind !== "ok") throw new Error("it was there");
  return written.revision;
};
const compact = (to: number) =>
  member.api.compact({ deadlineMonotonicMs: clock.monotonicMs() + 60_000 }, { kind: "compact", revision: revision(to), physical: false });
const told = (from: number): readonly string[] | undefined =>
  cacher
    .changesAfter(from, PREFIX)
    ?.map((c) => `${c.object ? (c.previous ? "changed" : "added") : "deleted"} ${c.key.slice(PREFIX.length)}`);
const shown = (): readonly string[] => [...cacher.below(PREFIX)].map((o) => o.key.slice(PREFIX.length));

test("a cache that starts knows what happened a little before, and how it is now", async () => {
  const a = await create("a");
  const b = await create("b");
  await store.update(`${PREFIX}a`, a, utf8("{ }"));
  await store.delete(`${PREFIX}b`, b);
  await create("c");
  await cacher.start();
  expect(shown()).toEqual(["a", "c"]);
  expect(told(a)).toEqual(["added b", "changed a", "deleted b", "added c"]);
  expect(told(b)).toEqual(["changed a", "deleted b", "added c"]);
});

test("what was compacted is not asked for: it begins as early as the store remembers", async () => {
  const a = await create("a");
  const b = await create("b");
  await store.delete(`${PREFIX}a`, a);
  await create("c");
  await compact(b);
  await cacher.start();
  expect(shown()).toEqual(["b", "c"]);
  expect(cacher.oldest("/registry/pods/")).toBeGreaterThanOrEqual(b);
  expect(told(cacher.oldest("/registry/pods/"))?.at(-1)).toBe("added c");
});
test("with nothing to remember it begins with what is there", async () => {
  await create("a");
  const b = await create("b");
  await compact(b);
  await cacher.start();
  expect(shown()).toEqual(["a", "b"]);
  expect([told(b - 1), told(b)]).toEqual([undefined, []]);
});

test("a page drops no object of an earlier page whose name sorts differently as a string", async () => {
  const names = ["\uff21", ...Array.from({ length: 2 * PAGE_KEYS_FIRST }, (_, i) => `\u{1f600}${i}`)];
  for (const name of names) await create(name);
  await compact(await store.currentRevision());
  await cacher.start();
  expect(new Set(shown())).toEqual(new Set(names));
});

test("what was long ago is too old", async () => {
  const first = await create("first");
  for (let i = 0; i < HISTORY_AT_START; i += 128) await Promise.all(Array.from({ length: 128 }, (_, n) => create(`${i + n}`)));
  await cacher.start();
  expect(shown()).toHaveLength(HISTORY_AT_START + 1);
  expect(told(first - 1)).toBeUndefined();
  expect(told(cacher.revision - HISTORY_AT_START)).toHaveLength(HISTORY_AT_START);
});

test("a cache that is filled anew has everything meanwhile, and in the end nothing that is gone", async () => {
  const a = await create("a");
  const gone = await create("gone");
  const { api } = member;
  const [range, watch] = [api.range.bind(api), api.watch.bind(api)];
  const sinks: WatchSink[] = [];
  api.watch = (context, sink) => {
    sinks.push(sink);
    return watch(context, sink);
  };
  await cacher.start();
  let release = (): void => {};
  const held = new Promise<void>((done) => {
    release = done;
  });
  api.range = async (context, request) => {
    await held;
    return range(context, request);
  };
  const { header } = await range({}, rangeRequest({ key: utf8(PREFIX) }));
  const canceled = { header, watchId: 0n, created: false, canceled: true, cancelReason: "", fragment: false, events: [] };
  sinks[0]?.deliver({ ...canceled, compactRevision: header.revision });
  await store.delete(`${PREFIX}gone`, gone);
  expect(shown()).toEqual(["a", "gone"]);
  release();
  await until("it is filled", () => cacher.revision > header.revision);
  expect(shown()).toEqual(["a"]);
  expect(told(a)).toBeUndefined();
});

describe("a resource that is loaded after the others", () => {
  const OTHER = "/registry/secrets/";
  /** A cache whose reads of config maps wait, or fail, as the test says. */
  function held() {
    const page = store.page.bind(store);
    const gate = { release: (): void => {}, failures: 0 };
    const released = new Promise<void>((resolve) => {
      gate.release = resolve;
    });
    store.page = async (prefix, options) => {
      if (!options.from?.startsWith(PREFIX)) return page(prefix, options);
      await released;
      if (gate.failures-- > 0) throw new Error("the store is away");
      return page(prefix, options);
    };
    cacher = new Cacher(store, clock, SILENT, { packed: [PREFIX] });
    return gate;
  }
  /** Config maps a, b and c become a and d while they are not loaded yet. */
  async function changedMeanwhile(): Promise<number> {
    const [a, b, c] = [await create("a"), await create("b"), await create("c")];
    for (const key of ["/registry/a/first", `${OTHER}s`]) await store.create(key, utf8("{}"));
    for (let i = 0; i < HISTORY_AT_START; i += 1) await member.api.put({}, putRequest({ key: utf8("elsewhere"), value: utf8("") }));
    await store.delete(`${PREFIX}b`, b);
    await cacher.start();
    await store.update(`${PREFIX}a`, a, utf8("{ }"));
    await store.delete(`${PREFIX}c`, c);
    await create("d");
    await cacher.current();
    return cacher.oldest(PREFIX);
  }

  test("does not hold up the start, and then has every change since, in order", async () => {
    const gate = held();
    const since = await changedMeanwhile();
    expect([cacher.size, cacher.get(`${OTHER}s`)?.key, cacher.loading(OTHER)]).toEqual([2, `${OTHER}s`, undefined]);
    gate.release();
    await cacher.loading(PREFIX);
    expect([shown(), cacher.loading(PREFIX)]).toEqual([["a", "d"], undefined]);
    expect(told(since)).toEqual(["deleted b", "changed a", "deleted c", "added d"]);
  });

  test("is loaded once, although two API groups name it", async () => {
    cacher = new Cacher(store, clock, SILENT, { packed: [PREFIX, PREFIX] });
    const page = vi.spyOn(store, "page");
    await cacher.start();
    await cacher.loading(PREFIX);
    expect(page.mock.calls.filter(([, { from }]) => from === PREFIX)).toHaveLength(1);
  });

  test("is not served while a refill has taken over its load", async () => {
    const gate = held();
    const watch = vi.spyOn(member.api, "watch");
    await create("a");
    await cacher.start();
    const loaded = cacher.loading(PREFIX)?.then(shown);
    const refill = Promise.withResolvers<void>();
    const page = store.page.bind(store);
    store.page = (...args) => refill.promise.then(() => page(...args));
    watch.mock.calls[0]?.[1].deliver({ canceled: true, compactRevision: 1 } as WatchResponse);
    gate.release();
    // A later read of the store ends after that of the cancelled load.
    await settle();
    await store.currentRevision();
    await settle();
    refill.resolve();
    expect(await loaded).toEqual(["a"]);
  });

  test("is read as it is now after a failure, and watches from before must list again", async () => {
    const gate = held();
    const since = await changedMeanwhile();
    gate.failures = 2;
    gate.release();
    await cacher.loading(PREFIX);
    expect([shown(), told(since)]).toEqual([["a", "d"], undefined]);
    const now = cacher.revision;
    await cacher.waitFor(await create("e"));
    expect(told(now)).toEqual(["added e"]);
  });
});

test("consistent reads share the next revision request, and wait only briefly for a slow one", async () => {
  const manual = new ManualClock();
  cacher = new Cacher(store, manual, SILENT);
  const respond: ((revision: number) => void)[] = [];
  store.currentRevision = () => new Promise((resolve) => respond.push(resolve));
  const first = cacher.current();
  await manual.advance(1);
  const second = cacher.current();
  await manual.advance(1);
  const third = cacher.current();
  await manual.advance(REVISION_OVERLAP_MS - 2);
  expect(respond).toHaveLength(1);
  await manual.advance(1);
  expect(respond).toHaveLength(2);
  // The first response may predate the later reads, so it must not end them.
  respond[0]?.(0);
  expect(await Promise.race([second, third, settle()])).toBeUndefined();
  respond[1]?.(0);
  expect(await Promise.all([first, second, third])).toEqual([true, true, true]);
  // A read does not wait at all once no request is in flight.
  void cacher.current();
  await manual.advance(0);
  expect(respond).toHaveLength(3);
});

test("an object that is rewritten in an unknown version is not reported as deleted", async () => {
  cacher = new Cacher(store, clock, SILENT, { unknown: (value) => (value.length > 2 ? "v9" : undefined) });
  const a = await create("a");
  await cacher.start();
  await store.update(`${PREFIX}a`, a, utf8("{ }"));
  await cacher.waitFor(await create("b"));
  expect([shown(), told(a)]).toEqual([["a", "b"], ["added b"]]);
  await store.delete(`${PREFIX}a`, a + 1);
  await cacher.waitFor(await create("c"));
  expect(told(a)).toEqual(["added b", "deleted a", "added c"]);
});
