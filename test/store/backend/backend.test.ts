// Tier change: it is too slow for the quick tier.
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test, vi } from "vitest";
import { crc32c, seededRandom, utf8 } from "../../../src/lib/base/index.ts";
import {
  BackendDamaged,
  BackendTooNew,
  createMemoryBackend,
  createMemoryStore,
  type LevelBackend,
} from "../../../src/store/backend/index.ts";
import { backendConformance, meta, scanned } from "../../conformance/backend.ts";
import { IS_WINDOWS } from "../../kit/systems.ts";
import { filled, place } from "./place.ts";

backendConformance("level", () => place());
backendConformance("memory", async () => {
  const store = createMemoryStore();
  return { open: async () => createMemoryBackend({ store }) };
});
backendConformance("memory with delays", async () => {
  const store = createMemoryStore();
  return { open: async () => createMemoryBackend({ store, delay: (run) => setImmediate(run) }) };
});

// Windows does not let anyone copy a database that is open.
describe.skipIf(IS_WINDOWS)("crashes of the level backend", () => {
  test("a copy taken at any moment opens at a checkpoint, whole", async () => {
    const here = await place();
    const backend = await filled(here.open, 3);
    backend.put("not yet", utf8("x"));
    const there = await place(here.root);
    const crashed = await there.open();
    expect(crashed.checkpointed).toEqual(meta(3, "s3"));
    await crashed.verifyAll();
    expect(crashed.get("not yet")).toBeUndefined();
    expect(there.lines.join()).toMatch(/not closed cleanly/);
    await crashed.close();
    await backend.close();
  });

  test("a clean stop leaves no marker; starts that die while reading are never damage, also for an earlier release", async () => {
    const here = await place();
    await (await filled(here.open)).close();
    expect(existsSync(here.path("RUNNING"))).toBe(false);
    // The count at which earlier releases gave up.
    writeFileSync(here.path("RUNNING"), "3\n");
    let from = here;
    const open: LevelBackend[] = [];
    for (let start = 0; start < 5; start++) {
      from = await place(from.root);
      open.push(await from.open());
      expect(readFileSync(from.path("RUNNING"), "latin1")).toBe("1\n");
    }
    await open.at(-1)?.verifyAll();
    expect(readFileSync(from.path("RUNNING"), "latin1")).toBe("0\n");
    for (const backend of open) await backend.close();
  });

  test("a replacement crashed before its commit leaves the old contents, after it the new; the other is removed", async () => {
    const here = await place();
    const backend = await filled(here.open);
    const replacement = await backend.beginReplace();
    await replacement.put([["a", utf8("A")]]);
    const before = await place(here.root);
    await replacement.commit(meta(99));
    const after = await place(here.root);
    await backend.close();
    const old = await before.open();
    expect(old.checkpointed).toEqual(meta(6, "s6"));
    await old.verifyAll();
    await old.close();
    expect(readdirSync(before.nativeDirectory).filter((name) => name.startsWith("gen-"))).toEqual(["gen-1"]);
    const replaced = await after.open();
    expect(await scanned(replaced)).toEqual(["a=A"]);
    await replaced.close();
    expect(readdirSync(after.nativeDirectory).filter((name) => name.startsWith("gen-"))).toEqual(["gen-2"]);
  });

  test("a memory store keeps its checkpoints over a crash, and a backend of an earlier life can no longer write", async () => {
    const store = createMemoryStore();
    const held: (() => void)[] = [];
    const first = createMemoryBackend({ store, delay: (run) => held.push(run) });
    first.put("a", utf8("1"));
    void first.checkpoint(meta(1));
    const second = createMemoryBackend({ store });
    await new Promise((resolve) => setImmediate(resolve));
    for (const run of held) run();
    expect(second.checkpointed).toBeUndefined();
    expect(await scanned(second)).toEqual([]);
  });
});

describe("the meta of a checkpoint, which moves with the highest key", () => {
  test("is found again after any sequence of keys, prefixes of each other and deletions included", async () => {
    for (let seed = 0; seed < 12; seed++) {
      const random = seededRandom(seed);
      const here = await place();
      const model = new Map<string, string>();
      let backend = await here.open();
      for (let round = 1; round <= 15; round++) {
        for (let n = random.below(4); n > 0; n--) {
          const key = "\u0001\u0001b\u00ff".slice(random.below(2), 2 + random.below(3)) + "a\u00ff".repeat(random.below(3));
          if (random.chance(1, 3)) {
            backend.delete(key);
            model.delete(key);
          } else {
            backend.put(key, utf8(`${round}`));
            model.set(key, `${round}`);
          }
        }
        await backend.checkpoint(meta(round, `s${round}`));
        expect((await backend.snapshot()).meta).toEqual(meta(round, `s${round}`));
        if (random.chance(1, 2)) continue;
        await backend.close();
        backend = await here.open();
        expect(backend.checkpointed).toEqual(meta(round, `s${round}`));
        const expected = [...model].sort(([a], [b]) => (a < b ? -1 : 1)).map(([key, value]) => `${key}=${value}`);
        expect(await scanned(backend)).toEqual(expected);
      }
      await backend.close();
    }
  });

  test("a snapshot taken while a checkpoint is being written shows one of the two, data and meta together", async () => {
    const here = await place();
    const backend = await here.open();
    for (let round = 1; round <= 40; round++) {
      for (let n = 0; n < 20; n++) backend.put(`r${String(round).padStart(3, "0")}${n}`, utf8(`${round}`));
      const under = backend.checkpoint(meta(round));
      for (let turn = 0; turn < round % 8; turn++) await new Promise((resolve) => setImmediate(resolve));
      if (backend.checkpointed !== undefined) {
        const snapshot = await backend.snapshot();
        let pairs = 0;
        for await (const slice of snapshot.pairs()) pairs += slice.length;
        expect(pairs).toBe(20 * snapshot.meta.appliedIndex);
        await snapshot.release();
      }
      await under;
    }
    await backend.close();
  });
});

describe("refusals of the level backend", () => {
  test("a newer format is refused with both versions", async () => {
    const here = await place();
    await (await filled(here.open)).close();
    const line = "trimast-backend 7 gen-1 used";
    const crc = crc32c(Buffer.from(line)).toString(16).padStart(8, "0");
    writeFileSync(join(here.nativeDirectory, "CURRENT"), `${line} ${crc}\n`);
    await expect(here.open()).rejects.toThrow(BackendTooNew);
    await expect(here.open()).rejects.toThrow(/format 7, this program reads up to 3/);
  });

  test("a lost CURRENT, a lost generation and a database that lost its checkpoint are damage, never an empty store", async () => {
    for (const lost of ["CURRENT", "gen-1", "gen-1/CURRENT"]) {
      const here = await place();
      await (await filled(here.open)).close();
      rmSync(join(here.nativeDirectory, lost), { recursive: true });
      await expect(here.open(), lost).rejects.toThrow(BackendDamaged);
    }
  });

  test("a second opener in another place of the process is told that it is busy", async () => {
    const here = await place();
    const backend = await filled(here.open);
    await expect(here.open()).rejects.toMatchObject({ code: "EBUSY" });
    await backend.close();
  });
});

// Windows does not let anyone copy a database that is open.
describe.skipIf(IS_WINDOWS)("the format that bars older releases", () => {
  const barring = (at: number) => ({ ...meta(at), barsOlderReleases: true });
  const formatIn = (path: string): string | undefined => readFileSync(path, "latin1").split(" ")[1];

  test.each([
    { name: "a new backend", checkpoints: 0 },
    { name: "a used backend", checkpoints: 2 },
  ])("$name gets it before the checkpoint that asks for it, by one write, and keeps it", async ({ checkpoints }) => {
    const here = await place();
    const backend = await filled(here.open, checkpoints);
    await backend.verifyAll();
    expect(formatIn(here.path("CURRENT"))).toBe("2");
    const replaceFile = here.disk.replaceFile.bind(here.disk);
    const durableAtWrites: number[] = [];
    vi.spyOn(here.disk, "replaceFile").mockImplementation((path, bytes) => {
      durableAtWrites.push(backend.checkpointed?.appliedIndex ?? 0);
      return replaceFile(path, bytes);
    });
    await backend.checkpoint(barring(3));
    expect(durableAtWrites).toEqual([checkpoints]);
    expect(formatIn(here.path("CURRENT"))).toBe("3");
    expect(backend.checkpointed).toEqual(meta(3));
    const lost = await place(here.root);
    rmSync(lost.path("gen-1"), { recursive: true });
    await expect(lost.open()).rejects.toThrow(BackendDamaged);
    await backend.close();
    const reopened = await here.open();
    await reopened.checkpoint(meta(4));
    await (await reopened.beginReplace()).commit(meta(5));
    await reopened.close();
    expect(formatIn(here.path("CURRENT"))).toBe("3");
  });

  test("a replacement brings it with its commit", async () => {
    const here = await place();
    const backend = await filled(here.open, 1);
    await (await backend.beginReplace()).commit(barring(5));
    await backend.close();
    expect(readFileSync(here.path("CURRENT"), "latin1")).toMatch(/^trimast-backend 3 gen-2 used /);
  });
});
