// A workload on a store in memory: `memory-program WORKLOAD COUNT`. Run it with --expose-gc and a small heap. It prints a `MemoryReport`.
import assert from "node:assert/strict";
import { setImmediate as turn } from "node:timers/promises";
import { EtcdError, open, putRequest } from "../../../src/library/entries/kv.ts";
import type { MemoryReport } from "./run.ts";

const WRITERS = 100;
const SAMPLES = 5;
const TXN_PUTS = 100;

const [workload = "", countText = ""] = process.argv.slice(2);
const count = Number(countText);
const kv = await open();

async function measureBytes(): Promise<number> {
  // V8 frees the memory of buffers after the collection that finds them.
  for (let round = 0; round < 2; round++) await turn(globalThis.gc?.());
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return heapUsed + arrayBuffers;
}
const emptyBytes = await measureBytes();
const heldBytes: number[] = [];
const sample = async (): Promise<void> => void heldBytes.push((await measureBytes()) - emptyBytes);
const times = (length: number, run: (i: number) => Promise<unknown>) => Promise.all(Array.from({ length }, (_, i) => run(i)));
const putMany = (keyAt: (i: number) => string, value: string) =>
  kv.api.txn({}, { success: Array.from({ length: TXN_PUTS }, (_, i) => putRequest({ key: keyAt(i), value })) });

/** Runs rounds of `writesPerRound` writes until there are `count` of them. */
async function repeat(writesPerRound: number, run: (round: number) => Promise<unknown>): Promise<void> {
  const rounds = count / writesPerRound;
  for (let round = 1; round <= rounds; round++) {
    await run(round);
    if (round % Math.ceil(rounds / SAMPLES) === 0) await sample();
  }
}

const WORKLOADS: Readonly<Record<string, () => Promise<void>>> = {
  counter: async () => {
    await repeat(WRITERS, (round) => times(WRITERS, (i) => kv.put(`counter/${i}`, String(round))));
    assert.equal((await kv.get("counter/0"))?.text, String(count / WRITERS));
  },
  // Transactions write faster than a sweep of fixed steps removes.
  transactions: () => repeat(WRITERS * TXN_PUTS, (round) => times(WRITERS, () => putMany((i) => `counter/${i}`, String(round)))),
  // Each lasting key lies between so many overwritten records that it would have a slab to itself.
  "lasting keys": async () => {
    await repeat(1, (round) => Promise.all([kv.put(`lasting/${round}`, "x"), ...[1, 2, 3].map(() => kv.put("busy", "x".repeat(3_000)))]));
    await kv.api.compact({}, { revision: await kv.put("busy", ""), physical: true });
    await sample();
  },
  "new keys": async () => {
    const outcome = await repeat(TXN_PUTS, (round) => putMany((i) => `key/${round}/${i}`, "x")).catch((error: unknown) => error);
    assert(outcome instanceof EtcdError && outcome.code === "noSpace", `the store did not fill up: ${outcome}`);
    await sample();
  },
};

await (WORKLOADS[workload] ?? assert.fail(`there is no workload ${workload}`))();
const { dbSize, dbSizeQuota } = await kv.api.status({});
process.stdout.write(JSON.stringify({ heldBytes, countedBytes: dbSize, quotaBytes: dbSizeQuota } satisfies MemoryReport));
await kv.close();
