// One life of an embedded store with a small quota: `quota-program DIRECTORY SEED`. It takes random steps until it is killed or closes
// the store, and prints each step's name first. Each write must be accepted if the current values fit with it, and refused otherwise.
import assert from "node:assert/strict";
import { DEFAULT_STORE } from "../../../src/cluster/settings/index.ts";
import { seededRandom } from "../../../src/lib/base/index.ts";
import { EtcdError, open, putRequest } from "../../../src/library/entries/kv.ts";
import { mvccLimits } from "../../../src/store/mvcc/index.ts";

const QUOTA_BYTES = 1_000_000;
const STEPS_MAX = 8;

const [dataDir = "", seed = ""] = process.argv.slice(2);
const random = seededRandom(Number(seed));
// The quota is no option of `open`.
Object.assign(DEFAULT_STORE, { quotaBytes: QUOTA_BYTES });
const kv = await open({ dataDir });

const costOf = (key: string, size: number): number => key.length + size + mvccLimits.RECORD_OVERHEAD_BYTES;
/** This maps each key to the size of its value. */
const sizes = new Map((await kv.list("k/")).map(({ key, bytes }) => [key, bytes.length]));
let liveBytes = [...sizes].reduce((sum, [key, size]) => sum + costOf(key, size), 0);
let keyCount = 0;
const newKey = (): string => `k/${random.below(4)}/${seed}/${keyCount++}`;

/** Writes the keys in one transaction. The store takes concurrent writes in their order, so the verdict is known before it responds. */
async function write(keys: readonly string[], size: number): Promise<boolean> {
  const replacedBytes = (key: string): number => (sizes.has(key) ? costOf(key, sizes.get(key) ?? 0) : 0);
  const growth = keys.reduce((sum, key) => sum + costOf(key, size) - replacedBytes(key), 0);
  const fits = liveBytes + growth < QUOTA_BYTES;
  const situation = `a write that adds ${growth} bytes to ${liveBytes} of ${QUOTA_BYTES}`;
  if (fits) {
    liveBytes += growth;
    for (const key of keys) sizes.set(key, size);
  }
  try {
    await kv.api.txn({}, { success: keys.map((key) => putRequest({ key, value: new Uint8Array(size) })) });
  } catch (error) {
    if (!(error instanceof EtcdError && error.code === "noSpace")) throw error;
    assert(!fits, `${situation} was refused`);
    process.stdout.write("refused\n");
    return false;
  }
  assert(fits, `${situation} was accepted`);
  process.stdout.write("accepted\n");
  return true;
}

async function fill(keysPerWrite: number, size: number): Promise<void> {
  const writeBurst = () => Promise.all(Array.from({ length: 20 }, () => write(Array.from({ length: keysPerWrite }, newKey), size)));
  while ((await writeBurst()).every(Boolean));
}

async function remove(prefix: string): Promise<void> {
  await kv.delete(prefix, { prefix: true });
  for (const [key, size] of sizes) {
    if (!key.startsWith(prefix)) continue;
    liveBytes -= costOf(key, size);
    sizes.delete(key);
  }
}

const STEPS = Object.entries<() => Promise<unknown>>({
  fill: (): Promise<void> => fill(1, 2_000 + random.below(20_000)),
  // The tombstones of such keys are as large as the keys were, and a compaction keeps those of the newest revision.
  "fill with empty values": () => fill(100, 0),
  "overwrite in a burst": async () => {
    const entries = [...sizes].slice(0, 20);
    await Promise.all([...entries, ...entries, ...entries].map(([key, size]) => write([key], size)));
  },
  "delete all": () => remove("k/"),
  "delete a quarter": () => remove(`k/${random.below(4)}/`),
  "write a large value": (): Promise<boolean> => write([newKey()], random.below(QUOTA_BYTES / 2)),
});

await write([newKey()], 1);
for (let left = 1 + random.below(STEPS_MAX); left > 0; left--) {
  const [name, run] = STEPS[random.below(STEPS.length)] ?? assert.fail();
  process.stdout.write(`step ${name}\n`);
  await run();
}
await kv.close();
