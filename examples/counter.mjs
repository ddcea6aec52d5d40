// Counts under a lock with model-client.mjs, twice a second, until its watch has seen the given number. See README.md.
import { setTimeout as sleep } from "node:timers/promises";
import { get, put, watch, withLock } from "./model-client.mjs";

const goal = Number(process.argv[2] ?? 10);

function exitAtGoal({ value }) {
  if (Number(value) < goal) return;
  console.log(`counted to ${value}`);
  process.exit(0);
}

async function count(lock) {
  for (; !lock.signal.aborted; await sleep(500)) {
    const last = Number((await get("counters/a", lock.signal))?.value ?? 0);
    await put("counters/a", String(last + 1), lock);
  }
}

watch("counters", { onReset: (kvs) => kvs.forEach(exitAtGoal), onEvent: ({ kv }) => exitAtGoal(kv) });
for (; ; await sleep(500)) await withLock("locks/counter", count).catch((error) => console.log(`the lock is lost: ${error.message}`));
