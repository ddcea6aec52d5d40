// Tier change: it writes many times the quota.
import { expect, onTestFinished, test } from "vitest";
import { utf8 } from "../../../src/lib/base/index.js";
import { open } from "../../../src/library/entries/kv.js";
import { openInMemory } from "../../../src/master/memory/index.js";
import { prefixEnd, putRequest, rangeRequest } from "../../../src/store/etcd/api/index.js";
import { folderFor } from "../../kit/folder.js";
import { longCases } from "../../kit/long.js";
import { until } from "../../kit/until.js";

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

test("current values still fill the quota, and deleting them makes the store writable again", async () => {
  const { member, api, put, write } = await openSmall(true);
  await expect(write(500, (i) => `live/${i}`)).rejects.toMatchObject({ code: "noSpace" });
  await until("the alarm is raised", () => member.mvcc.alarms().length > 0);
  await api.deleteRange({}, { kind: "deleteRange", key: utf8("live/"), rangeEnd: prefixEnd(utf8("live/")), prevKv: false });
  await until("the alarm is cleared", () => member.mvcc.alarms().length === 0);
  await put("a");
});

for (const place of longCases(["in memory", "on disk"]))
  test(`open() ${place} takes twice its quota in writes to one key`, { timeout: 600_000 }, async () => {
    const kv = await open(place === "on disk" ? { dataDir: folderFor("trimast-quota-") } : undefined);
    onTestFinished(kv.close);
    const value = "x".repeat(1_400_000);
    for (let i = 0; i < 3_100; i++) await kv.put("a", value);
    expect((await kv.api.status({})).dbSize).toBeLessThan(2 ** 31);
  });
