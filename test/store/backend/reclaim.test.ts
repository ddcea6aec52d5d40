// Tier change: it is too slow for the quick tier.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, expect, test } from "vitest";
import { SILENT } from "../../../src/lib/host/index.ts";
import { createNodeDisk } from "../../../src/lib/host/node/index.ts";
import { type LevelBackend, openLevelBackend } from "../../../src/store/backend/index.ts";
import { RECLAIM_BYTES_MIN } from "../../../src/store/backend/limits.ts";
import { Reclaimer } from "../../../src/store/backend/reclaimer.ts";
import { meta, scanned } from "../../conformance/backend.ts";
import { until } from "../../kit/until.ts";

const roots: string[] = [];
afterEach(() => {
  for (const root of roots.splice(0)) rmSync(root, { recursive: true, force: true });
});
const open = async (root: string): Promise<LevelBackend> =>
  openLevelBackend({ disk: await createNodeDisk(root), directory: "b", nativeDirectory: join(root, "b"), log: SILENT });

const RECORDS = 16_000;
const KEPT = 500;
const VALUE = Buffer.alloc(4_000, "v");
/** What is kept, what is not worth a merge yet, and LevelDB's own logs: far less than was written. */
const LEFT_BYTES_MAX = KEPT * VALUE.length + RECLAIM_BYTES_MIN + 10_000_000;
const keyOf = (n: number): string => `r${String(n).padStart(6, "0")}`;

/** Writes growing keys, as revisions are, and removes all but the last ones. `atOnce`: before any space can be given back. */
async function fillAndEmpty(backend: LevelBackend, atOnce = false): Promise<void> {
  const remove = (key: string): void => backend.delete(key);
  const each = async (from: number, to: number, change: (key: string) => void): Promise<void> => {
    for (let n = from; n < to; n++) {
      change(keyOf(n));
      if (n % 250 === 249 && !(atOnce && change === remove)) await backend.checkpoint(meta(n + 1));
    }
  };
  await each(0, RECORDS, (key) => backend.put(key, VALUE));
  expect(await backend.sizeBytes()).toBeGreaterThan(RECORDS * VALUE.length);
  await each(0, RECORDS - KEPT, remove);
  await backend.checkpoint(meta(RECORDS * 2));
}

test("the space of removed records returns without a command", async () => {
  const root = mkdtempSync(join(tmpdir(), "trimast-reclaim-"));
  roots.push(root);
  const backend = await open(root);
  await fillAndEmpty(backend);
  await until("the files are small", async () => (await backend.sizeBytes()) < LEFT_BYTES_MAX);
  expect(await scanned(backend)).toHaveLength(KEPT);
  await backend.verifyAll();
  await backend.close();
});

test("what an earlier process left is given back after the next checkpoint", async () => {
  const root = mkdtempSync(join(tmpdir(), "trimast-reclaim-"));
  roots.push(root);
  const before = await open(root);
  await fillAndEmpty(before, true);
  await before.close();
  const backend = await open(root);
  backend.put(keyOf(RECORDS), VALUE);
  expect(await backend.sizeBytes()).toBeGreaterThan(LEFT_BYTES_MAX);
  await backend.checkpoint(meta(RECORDS * 2 + 1));
  await until("the files are small", async () => (await backend.sizeBytes()) < LEFT_BYTES_MAX, 10_000);
  await backend.close();
});

test("packs that are removed while the files are being measured are reclaimed too", async () => {
  const merged = await new Promise((resolve) => {
    const reclaimer = new Reclaimer({
      db: { compactRange: async (from: unknown, to: unknown) => resolve([from, to]) },
      directory: { at: () => undefined, find: () => 0 },
      sizeBytes: async () => RECLAIM_BYTES_MIN,
      log: SILENT,
    });
    reclaimer.note("a", RECLAIM_BYTES_MIN);
    reclaimer.note("b", 1);
    reclaimer.start();
    reclaimer.note("c", 1);
  });
  expect(merged).toEqual(["a", "c"]);
});
