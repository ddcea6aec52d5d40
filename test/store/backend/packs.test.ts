// Needs Unix: it copies a database that is open.
// Tier change: it is too slow for the quick tier.
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ClassicLevel } from "classic-level";
import { afterEach, describe, expect, test } from "vitest";
import { crc32c, type Random, seededRandom, utf8, utf8Text } from "../../../src/lib/base/index.ts";
import type { Log } from "../../../src/lib/host/index.ts";
import { createNodeDisk } from "../../../src/lib/host/node/index.ts";
import { addPack, bucketOf, type Digests, digestOf } from "../../../src/store/backend/digest.ts";
import { Directory } from "../../../src/store/backend/directory.ts";
import { type LevelBackend, openLevelBackend } from "../../../src/store/backend/index.ts";
import { KEY_BYTES_MAX, PACK_BYTES, PACK_PAIRS_MAX, STALE_PACKS_MIN } from "../../../src/store/backend/limits.ts";
import { metaKeyBehind } from "../../../src/store/backend/meta-keys.ts";
import { encodeMeta, encodeStored } from "../../../src/store/backend/record.ts";
import { meta, scanned } from "../../conformance/backend.ts";
import { copyAsKilled } from "./killed.ts";

const roots: string[] = [];
afterEach(() => {
  for (const root of roots.splice(0)) rmSync(root, { recursive: true, force: true });
});

const SILENT: Log = { debug: () => {}, info: () => {}, warn: () => {}, error: () => {}, with: () => SILENT };

function place(copyOf?: string) {
  const root = mkdtempSync(join(tmpdir(), "trimast-packs-"));
  roots.push(root);
  if (copyOf !== undefined) copyAsKilled(copyOf, root);
  const open = async (): Promise<LevelBackend> =>
    openLevelBackend({ disk: await createNodeDisk(root), directory: "b", nativeDirectory: join(root, "b"), log: SILENT });
  return { root, open };
}

const byKey = ([a]: readonly [string, string], [b]: readonly [string, string]): number => (a < b ? -1 : 1);
const listed = (model: ReadonlyMap<string, string>): string[] => [...model].sort(byKey).map(([key, value]) => `${key}=${value}`);

/** As mvcc writes: mostly new keys in order, now and then a change or a deletion of any; two buckets, values of all sizes. */
class Writer {
  readonly model = new Map<string, string>();
  readonly #random: Random;
  #next = 0;

  constructor(random: Random) {
    this.#random = random;
  }

  key(): string {
    return `${this.#random.chance(1, 4) ? "s" : "r"}${String(this.#random.below(this.#next + 2)).padStart(5, "0")}`;
  }

  write(backend: LevelBackend): void {
    const random = this.#random;
    const isNew = random.chance(3, 4);
    const key = isNew ? `r${String(this.#next++).padStart(5, "0")}` : this.key();
    if (!isNew && random.chance(1, 2)) {
      backend.delete(key);
      this.model.delete(key);
      return;
    }
    const value = `${random.below(1000)}${"x".repeat(random.chance(1, 50) ? PACK_BYTES * 2 : random.below(500))}`;
    backend.put(key, utf8(value));
    this.model.set(key, value);
  }
}

function expectReads(backend: LevelBackend, writer: Writer, reads: number): void {
  for (let n = 0; n < reads; n++) {
    const key = writer.key();
    const value = backend.get(key);
    expect(value && utf8Text(value), key).toBe(writer.model.get(key));
  }
}

describe("packs of pairs", () => {
  test.each([1, 2, 3, 4, 5, 6])(
    "whatever is put, changed and deleted reads as a map would, at any moment and after any end (seed %i)",
    async (seed) => {
      const random = seededRandom(seed);
      const writer = new Writer(random);
      let here = place();
      let backend = await here.open();
      for (let round = 1; round <= 25; round++) {
        for (let n = random.below(200); n >= 0; n--) writer.write(backend);
        expectReads(backend, writer, 20);
        const durable = listed(writer.model);
        const written = backend.checkpoint(meta(round));
        for (let turn = random.below(6); turn > 0; turn--) {
          writer.write(backend);
          expectReads(backend, writer, 10);
          await new Promise((resolve) => setImmediate(resolve));
        }
        await written;
        expectReads(backend, writer, 20);
        expect(await scanned(backend)).toEqual(durable);
        const [from, to] = [writer.key(), writer.key()].sort() as [string, string];
        expect(await scanned(backend, { from, to })).toEqual(durable.filter((pair) => pair >= from && pair.slice(0, 6) < to));
        if (random.chance(2, 3)) continue;
        // Killed: what came after the checkpoint is lost, and so it is to the model.
        const there = place(here.root);
        await backend.close();
        here = there;
        backend = await here.open();
        writer.model.clear();
        for (const pair of await scanned(backend)) writer.model.set(pair.slice(0, 6), pair.slice(7));
        expect(listed(writer.model)).toEqual(durable);
      }
      await backend.close();
    },
  );

  test("a key longer than a pack can say is a bug, told when it is put", async () => {
    const backend = await place().open();
    backend.put("k".repeat(KEY_BYTES_MAX), utf8("v"));
    expect(() => backend.put("k".repeat(KEY_BYTES_MAX + 1), utf8("v"))).toThrow(/65535 is the limit/);
    await backend.checkpoint(meta(1));
    expect(utf8Text(backend.get("k".repeat(KEY_BYTES_MAX)) ?? utf8(""))).toBe("v");
    await backend.close();
  });
});

describe("the directory of packs", () => {
  test("finds the pack at or below a key, through additions anywhere and removals in bulk", () => {
    const random = seededRandom(7);
    const directory = new Directory();
    const keys = new Set<string>();
    const name = (): string => `r${String(random.below(20_000)).padStart(5, "0")}`;
    for (let step = 0; step < STALE_PACKS_MIN * 12; step++) {
      const key = name();
      if (step > STALE_PACKS_MIN * 4 && keys.has(key)) {
        directory.remove(key);
        keys.delete(key);
      } else if (step <= STALE_PACKS_MIN * 4 || random.chance(1, 8)) {
        directory.add(key);
        keys.add(key);
      }
    }
    for (let n = 0; n < 500; n++) {
      const asked = name();
      // Removed ones may still be named; then the one below them is asked next.
      let at = directory.find(asked);
      while (at >= 0 && !keys.has(directory.at(at) ?? "")) at--;
      expect(directory.at(at)).toBe(
        [...keys]
          .filter((key) => key <= asked)
          .sort()
          .at(-1),
      );
    }
  });
});

/** A database as the first format had it: every pair under its own key, with a checksum before the value. */
async function writeFormat1(root: string, pairs: ReadonlyMap<string, string>): Promise<void> {
  mkdirSync(join(root, "b"), { recursive: true });
  const db = new ClassicLevel<string, Buffer>(join(root, "b/gen-1"), { keyEncoding: "utf8", valueEncoding: "buffer" });
  const digests: Digests = new Map();
  for (const [key, value] of [...pairs].sort(byKey)) {
    const stored = encodeStored(key, utf8(value));
    await db.put(key, stored);
    const digest = digestOf(digests, bucketOf(key));
    addPack(digest, stored.readUInt32LE(0));
    digest.topKey = key;
  }
  const metaKey = metaKeyBehind(digests);
  await db.put(metaKey, encodeStored(metaKey, encodeMeta({ meta: meta(41, "members"), digests })));
  await db.close();
  const line = "trimast-backend 1 gen-1 used";
  writeFileSync(join(root, "b/CURRENT"), `${line} ${crc32c(Buffer.from(line)).toString(16).padStart(8, "0")}\n`);
}

describe("a database of the first format, one pair a key", () => {
  const pairs = new Map(Array.from({ length: PACK_PAIRS_MAX * 9 }, (_, n) => [`r${String(n * 7).padStart(5, "0")}`, `value ${n}`]));

  test("is written anew when it is opened, with its checkpoint; then it is as any other", async () => {
    const { root, open } = place();
    await writeFormat1(root, pairs);
    for (const format of ["after it was opened", "opened again"]) {
      const backend = await open();
      expect(backend.checkpointed, format).toEqual(meta(41, "members"));
      expect(await scanned(backend), format).toEqual(listed(pairs));
      await backend.close();
      expect(readFileSync(join(root, "b/CURRENT"), "latin1")).toMatch(/^trimast-backend 2 gen-2 used /);
    }
    const backend = await open();
    backend.put("r00007", utf8("changed"));
    await backend.checkpoint(meta(42));
    expect(await scanned(backend)).toEqual(listed(new Map([...pairs, ["r00007", "changed"]])));
    await backend.close();
  });

  test("that lost a pair is damage, and stays as it was", async () => {
    const { root, open } = place();
    await writeFormat1(root, pairs);
    const db = new ClassicLevel(join(root, "b/gen-1"));
    await db.del("r00007");
    await db.close();
    await expect(open()).rejects.toThrow(/holds 287 packs, the checkpoint says 288/);
    expect(readFileSync(join(root, "b/CURRENT"), "latin1")).toMatch(/^trimast-backend 1 gen-1 used /);
  });
});
