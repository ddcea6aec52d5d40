import { expect, test } from "vitest";
import { OutcomeUnknown, StoreUnavailable } from "../../../src/store/kv/index.ts";
import { startCluster } from "../../../src/testing/cluster/index.ts";

test("a lock of cluster.kv outlasts ten times its TTL in virtual time", async () => {
  await using cluster = await startCluster({ time: "virtual" });
  const lock = await cluster.kv.lock("a", { ttl: "1m" });
  await cluster.advance("10m");
  expect([lock.signal.aborted, await cluster.kv.tryLock("a")]).toEqual([false, undefined]);
});

test("a cache is stale without a quorum, and only then", async () => {
  await using cluster = await startCluster({ time: "virtual", masters: 3 });
  using cache = await cluster.kv.cache("a/");
  await cluster.kv.put("other", "1");
  await cluster.advance("30s");
  expect(cache.isStale).toBe(false);
  const killed = [await cluster.kill("leader"), await cluster.kill("leader")];
  await cluster.advance("11s");
  expect(cache.isStale).toBe(true);
  for (const name of killed) await cluster.start(name);
  const revision = await cluster.kv.put("a/1", "1");
  await cluster.advance("10s");
  expect([cache.isStale, cache.get("a/1")?.revision]).toEqual([false, revision]);
});

test("transactions and a cache keep a bank's total while leaders die", async () => {
  await using cluster = await startCluster({ time: "virtual", masters: 3 });
  const bank = cluster.kv.namespace("bank/");
  await bank.txn({ success: ["0", "1", "2"].map((put) => ({ put, value: "100" })) });
  using cache = await bank.cache("");
  const totals = new Set<number>();
  let transfers = 0;
  const transfer = (from: number) =>
    bank
      .transaction(async (transaction) => {
        totals.add(cache.list().reduce((sum, entry) => sum + Number(entry.text), 0));
        for (const [key, amount] of [
          [from % 3, -7],
          [(from + 1) % 3, 7],
        ] as const)
          transaction.put(String(key), String(Number((await transaction.get(String(key)))?.text) + amount));
      })
      .then(
        () => transfers++,
        (error) => expect([OutcomeUnknown, StoreUnavailable]).toContain(error.constructor),
      );
  for (let round = 0; round < 4; round++) {
    const running = Promise.all([0, 1, 2, 3, 4].map(transfer));
    await transfer(0);
    await cluster.start(await cluster.kill("leader"));
    await running;
  }
  await cluster.advance("5s");
  const stored = await bank.list("");
  expect([[...totals], stored.reduce((sum, entry) => sum + Number(entry.text), 0)]).toEqual([[300], 300]);
  expect(cache.list().map(({ text }) => text)).toEqual(stored.map(({ text }) => text));
  expect(transfers).toBeGreaterThan(12);
});
