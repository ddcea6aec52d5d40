// Tier change: it is too slow for the quick tier.
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from "vitest";
import * as library from "../../../src/library/entries/kv.ts";
import { type MemoryMember, openInMemory } from "../../../src/master/memory/index.ts";
import { asUnsent, EtcdError, GRPC, RemoteError, UnproposedTimeout } from "../../../src/store/etcd/api/index.ts";
import { CACHE_UNSORTED_KEYS_MAX } from "../../../src/store/kv/limits.ts";
import { folderFor } from "../../kit/folder.ts";
import { freePorts } from "../../kit/ports.ts";
import { until } from "../../kit/until.ts";
import { aborted, DECISIONS, queued, take } from "./decisions.ts";
import { FaultyLink, fastClock } from "./faulty.ts";

const { connect, LeaseLost, LockLost, OutcomeUnknown, open, StoreClosed, StoreUnavailable } = library;
const folder = folderFor("trimast-handle-");

describe.each(["memory", "disk", "gRPC"])("decisions: %s", (kind) => {
  let store: Awaited<ReturnType<typeof open>>;
  let remote: library.RemoteStore | undefined;
  beforeAll(async () => {
    store = await (kind === "memory" ? open() : open({ dataDir: join(folder, kind), listen: "127.0.0.1:0" }));
    if (kind === "gRPC") remote = connect({ endpoints: [`127.0.0.1:${store.clientPorts[0]}`] });
  });
  afterAll(async () => {
    await remote?.kv.close();
    await store.close();
  });
  for (const [at, [name, row]] of Object.entries(DECISIONS).entries()) test(name, () => row(remote?.kv ?? store, `row${at}-`, store.api));
});

test.each([
  ["a deletion", (kv: library.Kv) => kv.delete("a/1")],
  ["a put", (kv: library.Kv) => kv.put("a/1", "new")],
])("a cache whose watch is behind does not take %s for no change", async (_, change) => {
  await using kv = await open();
  await kv.put("a/1", "old");
  const deaf = new Proxy(kv.api, { get: (api, name) => (name === "watch" ? () => ({ create() {}, close() {} }) : Reflect.get(api, name)) });
  const link = new FaultyLink(deaf, fastClock());
  using cache = await link.kv.cache("a/");
  await change(kv);
  await until("the cache is stale", () => cache.isStale);
  expect(cache.revision).toBe(cache.get("a/1")?.revision);
  await link.kv.close();
});

test("callers that wait for a cache at once share its scans of the prefix", async () => {
  await using kv = await open();
  const link = new FaultyLink(kv.api);
  using cache = await link.kv.cache("a/");
  const response = Promise.withResolvers<void>();
  let scans = 0;
  link.after.set("range", () => {
    scans++;
    return response.promise;
  });
  const abort = new AbortController();
  const first = cache.waitFor(await kv.put("b", "1"), { signal: abort.signal });
  await until("the store has scanned the prefix", () => scans === 1);
  const revision = await kv.put("b", "2");
  const others = Array.from({ length: 20 }, () => cache.waitFor(revision));
  abort.abort(new Error("no longer needed"));
  await expect(first).rejects.toThrow("no longer needed");
  response.resolve();
  await Promise.all(others);
  expect([cache.revision, scans]).toEqual([revision, 2]);
  await link.kv.close();
});

test("a cache lists what the store lists, after few changes and after many", async () => {
  await using kv = await open();
  using cache = await kv.cache("a/");
  let step = 0;
  for (const changes of [30, 1, 1, 2, 50, 3, 2 * CACHE_UNSORTED_KEYS_MAX, 1, 100, 1]) {
    const before = cache.list();
    const copy = [...before];
    for (const end = step + changes; step < end; step++) {
      const key = Buffer.from([...Buffer.from("a/"), (step * 37) % 251]);
      await (step % 3 === 2 ? kv.delete(before[step % before.length]?.keyBytes ?? key) : kv.put(key, String(step)));
    }
    await cache.waitFor(await kv.put("b", ""));
    const show = ({ keyBytes, text }: library.Entry) => [Buffer.from(keyBytes).toString("hex"), text];
    expect(cache.list().map(show)).toEqual((await kv.list("a/")).map(show));
    expect(before).toEqual(copy);
  }
});

describe("updates of one key through one handle", () => {
  test("take turns, so that none is repeated", async () => {
    await using kv = await open();
    let tries = 0;
    await Promise.all(Array.from({ length: 400 }, () => kv.update("n", () => String(++tries))));
    expect([tries, (await kv.get("n"))?.text]).toEqual([400, "400"]);
  });
  test("go on after one fails, is aborted, or waits for a later one", async () => {
    await using kv = await open();
    const abort = new AbortController();
    const calls = [
      kv.update("n", () => Promise.reject(new Error("no"))),
      kv.update("n", () => "aborted", { signal: abort.signal }),
      kv.update("n", async (entry) => `${(entry ?? (await kv.update("n", () => "inner"))).text} outer`),
    ];
    abort.abort();
    expect((await Promise.allSettled(calls)).map(({ status }) => status)).toEqual(["rejected", "rejected", "fulfilled"]);
    expect((await kv.get("n"))?.text).toBe("inner outer");
  });
});

test("a key without a lease holds no lock and leads no election", async () => {
  await using kv = await open();
  const held = await kv.lock("jobs");
  await kv.put("jobs/1", "data");
  await expect(kv.lock("jobs")).rejects.toThrow('"jobs/1"');
  await held.release();
  const { leader, campaign, observe } = kv.election("jobs");
  for (const call of [
    () => kv.lock("jobs"),
    () => kv.tryLock("jobs"),
    leader,
    () => campaign("me"),
    () => observe()[Symbol.asyncIterator]().next(),
  ])
    await expect(call()).rejects.toThrow('"jobs/1"');
  await until("no claim is left", async () => (await kv.list("jobs/")).length === 1);
});

describe("over a link that breaks", () => {
  let member: MemoryMember;
  let link: FaultyLink;
  let fast: FaultyLink;
  let other: library.Kv;
  beforeEach(async () => {
    member = await openInMemory();
    [link, fast, other] = [new FaultyLink(member.api), new FaultyLink(member.api, fastClock()), new FaultyLink(member.api).kv];
  });
  afterEach(async () => {
    link.heal();
    await Promise.all([link.kv.close(), fast.kv.close(), other.close()]);
    expect(link.openStreams + fast.openStreams).toBe(0);
    await member.stop();
  });
  const compact = (revision: number) => member.api.compact({}, { kind: "compact", revision, physical: true });

  test("a write without a response is not repeated; a read is", async () => {
    link.loses.add("put").add("range");
    await expect(link.kv.put("a", "1")).rejects.toThrow(OutcomeUnknown);
    expect((await link.kv.get("a"))?.text).toBe("1");
    link.loses.add("txn");
    await expect(link.kv.put("b", "1", { ifRevision: 0 })).rejects.toThrow(OutcomeUnknown);
    expect(link.calls).toEqual(["put", "range", "range", "txn"]);
  });
  test("a write that is in no log is repeated, and a lock's key that may be stored is not called unwritten", async () => {
    fast.fails.set("put", () => asUnsent(new EtcdError("timeout")));
    const put = fast.kv.put("a", "1");
    await until("a second try", () => fast.calls.length > 1);
    fast.fails.clear();
    await put;
    fast.fails.set("txn", () => new EtcdError("timeout"));
    await expect(fast.kv.tryLock("l", { ttl: "10m" })).rejects.toThrow(OutcomeUnknown);
  });
  test("a retry that runs out of time still names the missing leader", async () => {
    const [first, second] = [new UnproposedTimeout("timeoutLeaderFail"), new RemoteError(GRPC.deadlineExceeded, "Deadline exceeded")];
    link.fails.set("put", () => (link.calls.length > 1 ? second : first));
    await expect(link.kv.put("a", "1")).rejects.toMatchObject({ name: "OutcomeUnknown", cause: { code: "timeoutLeaderFail" } });
  });
  test.each([
    [new EtcdError("noLeader"), "StoreUnavailable"],
    [new EtcdError("timeout"), "OutcomeUnknown"],
    [new EtcdError("timeoutLeaderTransfer"), "OutcomeUnknown"],
    [new EtcdError("noSpace"), "EtcdError"],
    [new RemoteError(GRPC.permissionDenied, "not for you"), "RemoteError"],
  ])("a put that meets %s ends as %s", async (error, name) => {
    fast.fails.set("put", () => error);
    await expect(fast.kv.put("a", "1")).rejects.toMatchObject({ name });
    expect(fast.calls.length > 1).toBe(name === "StoreUnavailable");
  });
  test("a read gives up at its limit", async () => {
    fast.cut();
    await expect(fast.kv.get("a")).rejects.toThrow(StoreUnavailable);
  });
  test("mutex.go: lost responses leave one lease and one key", async () => {
    link.loses.add("leaseGrant").add("txn").add("leaseRevoke");
    await link.kv.lock("l", async ({ fence }) => {
      expect(await other.list("l/")).toMatchObject([{ createRevision: fence }]);
      expect((await member.api.leaseLeases({})).leases).toHaveLength(1);
    });
    expect((await member.api.leaseLeases({})).leases).toEqual([]);
  });
  test("watch.go: a watch resumes after its last change, also if it had none", async () => {
    const watch = link.kv.watch("a");
    await watch.ready;
    const seen = take(watch, 4);
    for (const value of ["1", "3"]) {
      await until("a stream", () => link.openStreams === 1);
      link.cut();
      await other.put("a", value);
      link.heal();
      await other.put("a", `${Number(value) + 1}`);
    }
    expect(await seen).toEqual(["put 1", "put 2", "put 3", "put 4"]);
  });
  test("a compaction during an outage becomes a reset", async () => {
    const watch = link.kv.watch("a");
    await link.kv.put("a", "1");
    await take(watch, 1);
    link.cut();
    await other.put("a", "2");
    await compact(await other.put("a", "3"));
    link.heal();
    expect(await take(watch, 1)).toEqual(["reset 3"]);
  });
  test("a slow reader pauses its stream and misses nothing; a list is of one revision across pages and a compaction", async () => {
    const watch = link.kv.watch("k", { prefix: true });
    await link.kv.put("k", "first");
    await take(watch, 1);
    await Promise.all(Array.from({ length: 1500 }, (_, i) => other.put(`k${i}`, `${i}`)));
    await until("a pause", () => link.pauses > 0);
    expect(await take(watch, 1500)).toEqual(Array.from({ length: 1500 }, (_, i) => `put ${i}`));
    link.after.set("range", async () => link.after.clear() ?? compact(await other.put("k", "second")));
    const listed = await link.kv.list("k");
    expect([listed.length, listed[0]?.text]).toEqual([1501, "second"]);
  });
  test("lease.go: a lease is renewed, and lost when a renewal says that it is gone", async () => {
    const lease = await fast.kv.lease("30s");
    await until("renewals", () => fast.calls.filter((name) => name === "leaseKeepAlive").length >= 1);
    await member.api.leaseRevoke({}, lease.id as never);
    expect(await aborted(lease.signal)).toEqual(new LeaseLost(`lease ${lease.id.toString(16)} expired or was revoked`));
  });
  test("lease.go: a holder that is cut off stops while the store still has its key", async () => {
    const running = fast.kv.lock("l", async ({ signal, key }) => {
      fast.cut();
      await aborted(signal);
      expect(await other.get(key)).toBeDefined();
    });
    await expect(running).rejects.toThrow(LockLost);
    await expect(running).rejects.toThrow("could not be renewed in time");
  });
  test("close aborts holders and waiters, and releases after the callback has returned", async () => {
    const lease = await link.kv.lease("1m");
    await link.kv.put("alive", "", { lease });
    let keysAtEnd = 0;
    const holding = link.kv.lock("l", async ({ signal, key }) => {
      await aborted(signal);
      keysAtEnd = (await other.list(key)).length;
    });
    await queued(other, "l", 1);
    const results = Promise.allSettled([holding, link.kv.lock("l"), link.kv.watch("x").next()]);
    await queued(other, "l", 2);
    await link.kv.close();
    expect(await results).toMatchObject([{ reason: new StoreClosed() }, { reason: new StoreClosed() }, { value: { done: true } }]);
    expect([keysAtEnd, await other.list("")]).toEqual([1, []]);
    await expect(link.kv.put("a", "1")).rejects.toThrow(StoreClosed);
  });
  test("close inside a lock returns, and leaves the lock to expire", async () => {
    await expect(fast.kv.lock("l", () => fast.kv.close(), { ttl: "1m" })).rejects.toThrow(StoreClosed);
    expect(await other.list("l/")).toHaveLength(1);
  });
});

test.each<[string, (kv: Record<string, (...args: unknown[]) => unknown>) => unknown]>([
  ["put: value must be a string or a Uint8Array, not 5", (kv) => kv["put"]?.("a", 5)],
  ["get: key must be at least one byte", (kv) => kv["get"]?.("")],
  ['has no field "ifrevision"', (kv) => kv["put"]?.("a", "1", { ifrevision: 1 })],
  ["ifRevision must be a revision, or 0", (kv) => kv["put"]?.("a", "1", { ifRevision: undefined })],
  ["options.lease must be an object", (kv) => kv["put"]?.("a", "1", { lease: 5n })],
  ["ifRevision applies to a single key", (kv) => kv["delete"]?.("a", { prefix: true, ifRevision: 1 })],
  ["the result of change must be", (kv) => kv["update"]?.("a", () => 1)],
  ["ttl must be whole seconds", (kv) => kv["lease"]?.(10)],
  ["ttl must be whole seconds", (kv) => kv["lock"]?.("a", { ttl: "1500ms" })],
  ["lock: work must be a function", (kv) => kv["lock"]?.("a", {}, () => {})],
  ["signal must be an AbortSignal", (kv) => kv["watch"]?.("a", { signal: new AbortController() })],
  ["initial and after", (kv) => kv["watch"]?.("a", { initial: true, after: 1 })],
])("from JavaScript: %s", async (message, call) => {
  await using kv = await open();
  await expect((async () => call(kv as never))()).rejects.toMatchObject({ name: "TypeError", message: expect.stringContaining(message) });
  expect(await kv.list("")).toEqual([]);
});

const peers = { a: "127.0.0.1:1", b: "127.0.0.1:2" };
test.each([
  ['has no field "peer"', { name: "a", peer: peers }],
  ["name is for a replicated store", { name: "a" }],
  ["name must be one of the peers (a, b)", { name: "c", peers }],
  ["peers must be an object", { name: "a", peers: ["127.0.0.1:1"] }],
  ["peers.a must be host:port", { name: "a", peers: { a: "http://127.0.0.1:1" } }],
  ["no other peer has", { name: "a", peers: { a: peers.a, b: peers.a } }],
  ["192.0.2.1:2380 is not a loopback address", { name: "a", peers: { a: "192.0.2.1:2380" } }],
  ["tls.trustedCaFile must be", { name: "a", peers, tls: { certFile: "a", keyFile: "b" } }],
  ["history must be a duration", { history: "soon" }],
  ["dataDir must be", { name: "a", peers, dataDir: undefined }],
])("open refuses: %s", async (message, options) => {
  await expect(open({ dataDir: join(folder, "refused"), ...options } as never)).rejects.toThrow(message);
});

test("a signal ends the wait for a majority, and frees the directory and the port", async () => {
  const [a, b] = await freePorts(2);
  const options = { dataDir: join(folder, "alone"), name: "a", peers: { a: `127.0.0.1:${a}`, b: `127.0.0.1:${b}` } };
  for (let i = 0; i < 2; i++)
    await expect(open({ ...options, signal: AbortSignal.timeout(200) })).rejects.toMatchObject({ name: "TimeoutError" });
});
