// Moves money between accounts with the transactions of trimast/kv, and fails if its cache or a list ever shows another total.
// `run` goes on until it is stopped, `check` passes if the total is right and transfers go on, and `etcd PATH` kills members of that etcd.
import assert from "node:assert/strict";
import { randomInt } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { connect, type Entry, type Kv, OutcomeUnknown, StoreUnavailable, TransactionConflict } from "../../../src/library/entries/kv.ts";

const ACCOUNTS = Array.from({ length: 10 }, (_, i) => `bank/${i}`);
const BALANCE = 100;
const KILLS = 10;
const checkTotal = (entries: readonly Entry[]): void =>
  assert.equal(
    entries.reduce((sum, { text }) => sum + Number(text), 0),
    ACCOUNTS.length * BALANCE,
  );
const isExpected = (error: unknown): boolean =>
  [OutcomeUnknown, StoreUnavailable, TransactionConflict].some((kind) => error instanceof kind);

async function transferUntil(kv: Kv, signal: AbortSignal) {
  await kv.txn({ if: [{ key: "bank/0", exists: false }], success: ACCOUNTS.map((put) => ({ put, value: String(BALANCE) })) });
  using cache = await kv.cache("bank/");
  const counts = { transfers: 0, failed: 0 };
  const transfer = async (): Promise<void> => {
    const amount = randomInt(1, 50);
    await kv.transaction(async (transaction) => {
      for (const change of [-amount, amount]) {
        const key = ACCOUNTS[randomInt(ACCOUNTS.length)] ?? "";
        transaction.put(key, String(Number((await transaction.get(key))?.text) + change));
        checkTotal(cache.list());
      }
    });
    counts.transfers++;
  };
  const work = async (): Promise<void> => {
    for (; !signal.aborted; await sleep(100))
      await transfer().catch((error) => (isExpected(error) ? counts.failed++ : Promise.reject(error)));
  };
  await Promise.all([work(), work(), work()]);
  await cache.waitFor(await kv.put("end", ""));
  checkTotal(cache.list());
  checkTotal(await kv.list("bank/"));
  return counts;
}

const [mode, etcdPath = "etcd"] = process.argv.slice(2);
if (mode === "etcd") {
  const { leaderOf, ready, startEtcd } = await import("../../bench/systems.ts");
  const etcd = await startEtcd(etcdPath);
  try {
    await using store = connect({ endpoints: etcd.members.map(({ endpoint }) => endpoint) });
    const ended = new AbortController();
    const killLeaders = async (): Promise<void> => {
      for (let kills = 0; kills < KILLS; kills++) {
        await sleep(1_000);
        const leader = await leaderOf(etcd);
        await etcd.kill(leader);
        await sleep(2_000);
        etcd.start(leader);
        await ready(etcd);
      }
    };
    console.log((await Promise.all([transferUntil(store.kv, ended.signal), killLeaders().finally(() => ended.abort())]))[0]);
  } finally {
    await etcd.stop();
  }
} else {
  await using store = connect({ endpoints: (process.env["ETCD_ENDPOINTS"] ?? "").split(",") });
  if (mode === "run") await transferUntil(store.kv, new AbortController().signal);
  const before = await store.kv.list("bank/");
  checkTotal(before);
  await sleep(1_000);
  assert.notDeepEqual(
    ...([before, await store.kv.list("bank/")].map((entries) => entries.map(({ revision }) => revision)) as [unknown, unknown]),
  );
}
