// Tier change: it writes many times the quota.
import { expect, onTestFinished, test } from "vitest";
import { DEFAULT_STORE } from "../../../src/cluster/settings/index.ts";
import { NO_BYTES, utf8 } from "../../../src/lib/base/index.ts";
import { open } from "../../../src/library/entries/kv.ts";
import { openInMemory } from "../../../src/master/memory/index.ts";
import { prefixEnd, putRequest, type RequestOp, rangeRequest } from "../../../src/store/etcd/api/index.ts";
import { folderFor } from "../../kit/folder.ts";
import { longCases } from "../../kit/long.ts";
import { freePorts } from "../../kit/ports.ts";
import { until } from "../../kit/until.ts";

const QUOTA_BYTES = 4_000_000;
const VALUE = new Uint8Array(10_000);

async function openSmall(compactsNearQuota: boolean) {
  const { member, api, stop } = await openInMemory(undefined, undefined, { quotaBytes: QUOTA_BYTES, compactsNearQuota });
  onTestFinished(stop);
  const put = async (key: string) => api.put({}, putRequest({ key: utf8(key), value: VALUE }));
  const write = async (count: number, keyAt: (i: number) => string): Promise<void> => {
    for (let i = 0; i < count; i++) await put(keyAt(i));
  };
  return { member, api, put, write };
}

test("without the setting, history fills the quota, as in etcd", async () => {
  const { write } = await openSmall(false);
  await expect(write(500, () => "a")).rejects.toMatchObject({ code: "noSpace" });
});

test.each([0, 240])("overwriting a key never fails beside %i others, and recent history stays", async (liveKeys) => {
  const { member, api, write } = await openSmall(true);
  await write(liveKeys, (i) => `live/${i}`);
  await write(50, () => "a");
  expect(member.mvcc.compactRevision()).toBeLessThanOrEqual(0);
  await write(3_000, () => "a");
  expect(member.mvcc.revision() - member.mvcc.compactRevision()).toBeGreaterThan(10);
  const live = await api.range({}, rangeRequest({ key: utf8("live/"), rangeEnd: prefixEnd(utf8("live/")), countOnly: true }));
  expect(live.count).toBe(liveKeys);
});

test("a full store moves a value to another key, and counts a key that is deleted twice only once", async () => {
  const { api, write } = await openSmall(true);
  await expect(write(500, (i) => `live/${i}`)).rejects.toMatchObject({ code: "noSpace" });
  const remove = { kind: "deleteRange", key: utf8("live/1"), rangeEnd: NO_BYTES, prevKv: false } as const;
  const putTo = (key: string) => putRequest({ key: utf8(key), value: VALUE });
  const transact = (...success: RequestOp[]) => api.txn({}, { kind: "txn", compare: [], success, failure: [] });
  await expect(transact(remove, remove, putTo("done/100"), putTo("done/200"))).rejects.toMatchObject({ code: "noSpace" });
  expect((await transact(remove, putTo("done/1"))).succeeded).toBe(true);
});

test("current values still fill the quota, and one deletion makes room for the very next write", async () => {
  const { api, put, write } = await openSmall(true);
  await expect(write(500, (i) => `live/${i}`)).rejects.toMatchObject({ code: "noSpace" });
  expect((await api.status({})).errors).toEqual(["etcdserver: mvcc: database space exceeded"]);
  await put("live/0");
  await api.deleteRange({}, { kind: "deleteRange", key: utf8("live/1"), rangeEnd: NO_BYTES, prevKv: false });
  expect((await api.status({})).errors).toEqual([]);
  await put("a");
});

test.each([5, 83, 98])("with %i%% of live data, a burst of overwrites of twice the quota is applied in its order", async (percent) => {
  const { member, put, write } = await openSmall(true);
  const liveKeys = Math.floor((percent * QUOTA_BYTES) / 100 / 10_500);
  await write(liveKeys, (i) => `live/${i}`);
  const responses = await Promise.all(Array.from({ length: 800 }, (_, i) => put(`live/${i % liveKeys}`)));
  const revisions = responses.map(({ header }) => header.revision);
  expect(revisions).toEqual(revisions.toSorted((a, b) => a - b));
  await until("the history is compacted", () => member.sizeBytes < QUOTA_BYTES * 1.02);
});

test("steady bursts of writes leave the event loop a turn after each, so that the sweep's timer runs", async () => {
  const { api } = await openSmall(true);
  let turns = 0;
  let immediate = setImmediate(function count() {
    turns++;
    immediate = setImmediate(count);
  });
  onTestFinished(() => clearImmediate(immediate));
  const write = (i: number) => api.put({}, putRequest({ key: utf8(`key/${i}`), value: NO_BYTES }));
  for (let round = 0; round < 100; round++) await Promise.all(Array.from({ length: 100 }, (_, i) => write(i)));
  expect(turns).toBeGreaterThanOrEqual(100);
});

test("a burst of new keys cannot exceed the quota", async () => {
  const { member, put } = await openSmall(true);
  const outcomes = await Promise.allSettled(Array.from({ length: 800 }, (_, i) => put(`live/${i}`)));
  expect(outcomes.at(-1)).toMatchObject({ reason: { code: "noSpace" } });
  expect(member.sizeBytes / QUOTA_BYTES).toSatisfy((share: number) => share > 0.99 && share < 1);
});

test("data that was stored with its alarm, and with a quota full of tombstones, takes its first write", async () => {
  const before = await openInMemory(undefined, undefined, { quotaBytes: 100_000 });
  onTestFinished(before.stop);
  const fill = async (): Promise<never> => {
    for (let i = 0; ; i++) await before.api.put({}, putRequest({ key: utf8(`live/${i}`), value: NO_BYTES }));
  };
  await expect(fill()).rejects.toMatchObject({ code: "noSpace" });
  await until("the alarm is raised", () => before.member.mvcc.alarms().length > 0);
  await before.api.deleteRange({}, { kind: "deleteRange", key: utf8("live/"), rangeEnd: prefixEnd(utf8("live/")), prevKv: false });

  const after = await openInMemory(await before.copyStore(), undefined, { quotaBytes: 100_000, compactsNearQuota: true });
  onTestFinished(after.stop);
  await after.api.put({}, putRequest({ key: utf8("a"), value: VALUE }));
  expect(after.member.mvcc.alarms()).toEqual([]);
});

test("the alarm of a full disk stays, and makes the store give up its history", async () => {
  const { member, put, write } = await openSmall(true);
  await write(10, () => "a");
  await member.propose({ kind: "alarm", action: "activate", memberId: member.id, alarm: "nospace", isForDiskRoom: true }, {});
  await until("the history is compacted", () => member.mvcc.compactRevision() === member.mvcc.revision());
  await expect(put("a")).rejects.toMatchObject({ code: "noSpace" });
});

test("any member of a replicated store takes a write for which another one has just made room, also after the leader has left", async () => {
  // The quota is no option of `open`.
  const { quotaBytes } = DEFAULT_STORE;
  Object.assign(DEFAULT_STORE, { quotaBytes: 100_000 });
  onTestFinished(() => void Object.assign(DEFAULT_STORE, { quotaBytes }));
  const peers = Object.fromEntries((await freePorts(3)).map((port, i) => [`m${i}`, `127.0.0.1:${port}`]));
  const stores = await Promise.all(Object.keys(peers).map((name) => open({ dataDir: folderFor("trimast-quota-"), name, peers })));
  onTestFinished(async () => void (await Promise.all(stores.map((store) => store.close()))));
  const large = new Uint8Array(60_000);
  const takeTurns = async (members: typeof stores): Promise<void> => {
    for (const store of [...members, ...members]) {
      await store.put("first", large);
      await expect(store.put("second", large)).rejects.toMatchObject({ code: "noSpace" });
      await store.delete("first");
    }
  };
  await takeTurns(stores);
  const statuses = await Promise.all(stores.map((store) => store.api.status({})));
  const leader = stores[statuses.findIndex(({ header, leader }) => header.memberId === leader)];
  await leader?.close();
  await takeTurns(stores.filter((store) => store !== leader));
});

for (const place of longCases(["in memory", "on disk"]))
  test(`open() ${place} takes twice its quota in writes to one key`, { timeout: 600_000 }, async () => {
    const kv = await open(place === "on disk" ? { dataDir: folderFor("trimast-quota-") } : undefined);
    onTestFinished(kv.close);
    const value = "x".repeat(1_400_000);
    for (let i = 0; i < 3_100; i++) await kv.put("a", value);
    expect((await kv.api.status({})).dbSize).toBeLessThan(2 ** 31);
  });
