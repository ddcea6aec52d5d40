// Needs Unix: it changes modes, and damages files that are open.
// Tier change: it is too slow for the quick tier.
import { spawnSync } from "node:child_process";
import { chmodSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { utf8 } from "../../../src/lib/base/index.ts";
import { retryOnceIfDamaged, translateLevelError } from "../../../src/store/backend/failures.ts";
import { BackendDamaged, type LevelBackend, withBackendCopy } from "../../../src/store/backend/index.ts";
import { OPEN_VERIFY_BYTES } from "../../../src/store/backend/limits.ts";
import { meta, scanned } from "../../conformance/backend.ts";
import { filled, fingerprint, place } from "./place.ts";

const PAGE_BYTES = 4096;
type Place = Awaited<ReturnType<typeof place>>;

/** Builds a backend with checkpoints 1 to 6 in an SSTable. Checkpoints 7 to 9 are in LevelDB's log, and each spans several blocks. */
async function original() {
  const here = await place();
  const backend = await filled(here.open);
  await backend.defragment();
  const contents = new Map([[6, await scanned(backend)]]);
  for (const at of [7, 8, 9]) {
    for (let n = 0; n < 40; n++) backend.put(`s${at}.${n}`, utf8(`late ${at}.${n} ${"y".repeat(1000)}`));
    await backend.checkpoint(meta(at));
    contents.set(at, await scanned(backend));
  }
  const killed = await place(here.root);
  await backend.close();
  const names = readdirSync(here.nativeDirectory, { recursive: true, encoding: "utf8" });
  const data = names.filter((name) => /\.(ldb|log)$|MANIFEST-|CURRENT$/.test(name));
  const named = (ending: string): string => data.find((name) => name.endsWith(ending)) ?? "";
  expect(data.length).toBeGreaterThanOrEqual(5);
  return { here, killed, contents, data, log: named(".log"), table: named(".ldb") };
}

function flip(bytes: Buffer, at: number): Buffer {
  bytes[at] = (bytes[at] ?? 0) ^ 0x10;
  return bytes;
}
const zeroPage = (bytes: Buffer, at: number): Buffer => {
  const from = at - (at % PAGE_BYTES);
  return bytes.fill(0, from, Math.min(from + PAGE_BYTES, bytes.length));
};
const cut = (bytes: Buffer, at: number): Buffer => bytes.subarray(0, at);
const harm = (path: string, change: (bytes: Buffer) => Buffer): void => writeFileSync(path, change(readFileSync(path)));

/** Opens a corrupted copy. Returns the recovered checkpoint's index, or "damaged" after checking that the failed open changed no file. */
async function verdict(from: Place, name: string, change: (bytes: Buffer) => Buffer, contents: ReadonlyMap<number, readonly string[]>) {
  const there = await place(from.root);
  harm(there.path(name), change);
  const before = fingerprint(there.root);
  let backend: LevelBackend;
  try {
    backend = await there.open();
  } catch (error) {
    expect(error, name).toBeInstanceOf(BackendDamaged);
    expect(fingerprint(there.root), name).toEqual(before);
    return "damaged";
  }
  const applied = backend.checkpointed?.appliedIndex ?? 0;
  expect(await scanned(backend), name).toEqual(contents.get(applied));
  await backend.close();
  return applied;
}

/** Runs `reader.ts` in a process that has to obey file modes, also as root. */
function readerProcess(): (root: string) => ReturnType<typeof spawnSync> {
  const unprivileged = process.getuid?.() === 0 ? ["setpriv", "--bounding-set=-dac_override,-dac_read_search"] : [];
  const [program = "", ...args] = [...unprivileged, process.execPath, join(import.meta.dirname, "reader.ts")];
  return (root) => spawnSync(program, [...args, root], { encoding: "latin1" });
}

describe("a harmed file", () => {
  test.each([
    { name: "a flipped bit", change: flip, samples: 16 },
    { name: "a zeroed page", change: zeroPage, samples: 6 },
    { name: "a cut", change: cut, samples: 8 },
  ])("$name after a clean stop is refused, and nothing changes; only a cut log falls back", async ({ change, samples }) => {
    const { here, contents, data, log } = await original();
    for (const name of data) {
      const size = readFileSync(here.path(name)).length;
      for (let sample = 0; sample < samples; sample++) {
        const at = Math.floor((sample * size) / samples);
        const outcome = await verdict(here, name, (bytes) => change(bytes, at), contents);
        // The last edit of a MANIFEST may be one that changes no file.
        const allowed = change !== cut ? ["damaged"] : name === log ? [6, 7, 8] : ["damaged", 9];
        expect(allowed, `${name} at ${at}`).toContain(outcome);
      }
    }
  });

  test("after a kill the log's last record may be torn in any way, but no earlier one", async () => {
    const { killed, contents, log } = await original();
    for (const change of [flip, zeroPage, cut]) {
      for (const text of ["late 9.20", "late 9.9"]) {
        expect(await verdict(killed, log, (bytes) => change(bytes, bytes.indexOf(text)), contents)).toBe(8);
      }
    }
    for (const change of [flip, zeroPage]) {
      expect(await verdict(killed, log, (bytes) => change(bytes, bytes.indexOf("late 8.20")), contents)).toBe("damaged");
    }
  });

  test("a record's length that points past the end of the log is not taken for a cut", async () => {
    const here = await place();
    await (await filled(here.open, 2)).close();
    const log = `gen-1/${readdirSync(here.path("gen-1")).find((name) => name.endsWith(".log"))}`;
    expect(await verdict(here, log, (bytes) => bytes.fill(0x70, 5, 6), new Map())).toBe("damaged");
    expect(await verdict(here, log, (bytes) => cut(bytes, 100), new Map())).toBe("damaged");
  });

  test("that is missing is damage, and the start succeeds once it is back", async () => {
    const { here, contents, data } = await original();
    mkdirSync(here.path("gen-2"));
    for (const name of data) {
      const bytes = readFileSync(here.path(name));
      rmSync(here.path(name));
      const before = fingerprint(here.root);
      await expect(here.open(), name).rejects.toThrow(BackendDamaged);
      expect(fingerprint(here.root), name).toEqual(before);
      writeFileSync(here.path(name), bytes);
    }
    const backend = await here.open();
    expect(await scanned(backend)).toEqual(contents.get(9));
    await backend.close();
    expect(existsSync(here.path("gen-2"))).toBe(false);
  });

  test.skipIf(process.platform === "win32")("that is unreadable is a DiskError that names it, and nothing changes", async () => {
    const { here, data } = await original();
    const start = readerProcess();
    const before = fingerprint(here.root);
    for (const name of [...data, "gen-1"]) {
      chmodSync(here.path(name), 0);
      const { stdout } = start(here.root);
      chmodSync(here.path(name), 0o700);
      expect(stdout).toMatch(/^DiskError: EACCES/);
      expect(stdout).toContain(here.path(name));
      expect(fingerprint(here.root), name).toEqual(before);
    }
    expect(start(here.root).stdout).toBe("read");
  });

  test("with a block that makes LevelDB abort the process is damage at the next start, also beyond what every start verifies", async () => {
    const here = await place();
    const backend = await here.open();
    for (let n = 0; n <= OPEN_VERIFY_BYTES >> 20; n++) backend.put(`r${100 + n}`, Buffer.alloc(1 << 20));
    await backend.checkpoint(meta(1));
    await backend.defragment();
    backend.put("a", utf8("A"));
    await backend.checkpoint(meta(2));
    await backend.close();
    // Make the block's first key shorter than the trailer that LevelDB appends to each key. LevelDB aborts when it compares that key.
    harm(here.path(`gen-1/${readdirSync(here.path("gen-1")).find((name) => name.endsWith(".ldb"))}`), (bytes) => bytes.fill(3, 1, 2));
    await expect(withBackendCopy(here.nativeDirectory, async () => {})).rejects.toThrow(/block checksum/);
    const start = readerProcess();
    expect(start(here.root).signal).toBe("SIGABRT");
    expect(start(here.root).stdout).toMatch(/^BackendDamaged: .*block checksum/);
  });

  test("of an open backend is damage on get, scan and checkpoint; it still closes, and the next start verifies everything", async () => {
    const { here, table } = await original();
    const backend = await here.open();
    await backend.verifyAll();
    const bytes = readFileSync(here.path(table));
    writeFileSync(here.path(table), flip(bytes, bytes.indexOf("value 3.20")), { flag: "r+" });
    expect(() => backend.get("r320")).toThrow(BackendDamaged);
    await expect(scanned(backend)).rejects.toThrow(BackendDamaged);
    backend.put("r320", utf8("changed"));
    await expect(backend.checkpoint(meta(10))).rejects.toThrow(BackendDamaged);
    await backend.close();
    expect(readFileSync(here.path("RUNNING"), "latin1")).toBe("1\n");
    writeFileSync(here.path(table), flip(bytes, bytes.indexOf("falue 3.20")));
    const repaired = await here.open();
    expect(repaired.checkpointed).toEqual(meta(9));
    await repaired.close();
  });
});

describe("failures of the machine", () => {
  test.each([
    { text: "Input/output error", code: "EIO" },
    { text: "Too many open files", code: "EMFILE" },
    { text: "Cannot allocate memory", code: "ENOMEM" },
    { text: "Structure needs cleaning", code: "EIO" },
  ])("LevelDB's $text is a DiskError with the file", ({ text, code }) => {
    const error = new Error(`IO error: /d/000005.ldb: ${text}`);
    for (const operation of ["open", "read", "checkpoint"] as const) {
      expect(translateLevelError(error, "/d", operation)).toMatchObject({ name: "DiskError", code, path: "/d/000005.ldb" });
    }
  });

  test("damage that a second read does not show is none", async () => {
    let reads = 0;
    expect(await retryOnceIfDamaged(async () => (++reads === 1 ? Promise.reject(new BackendDamaged("once")) : "sound"))).toBe("sound");
  });

  test("an open that fails after LevelDB has opened closes it, and leaves no marker", async () => {
    const { here } = await original();
    const list = here.disk.list;
    here.disk.list = () => Promise.reject(new Error("EMFILE"));
    await expect(here.open()).rejects.toThrow("EMFILE");
    expect(existsSync(here.path("RUNNING"))).toBe(false);
    here.disk.list = list;
    await (await here.open()).close();
  });

  test("a replacement that cannot begin does not block the next; one that is unfinished closes with the backend", async () => {
    const { here } = await original();
    const backend = await here.open();
    const remove = here.disk.remove;
    here.disk.remove = () => Promise.reject(new Error("EIO"));
    await expect(backend.beginReplace()).rejects.toThrow("EIO");
    here.disk.remove = remove;
    await (await backend.beginReplace()).put([["a", utf8("A")]]);
    await backend.close();
    // LevelDB refuses a second open of a path that this process still has open.
    const reopened = await here.open();
    await (await reopened.beginReplace()).abandon();
    await reopened.close();
  });

  test("a replacement whose commit failed after CURRENT was renamed is not removed", async () => {
    const { here } = await original();
    const backend = await here.open();
    const replacement = await backend.beginReplace();
    const { replaceFile } = here.disk;
    here.disk.replaceFile = (path, bytes) => replaceFile.call(here.disk, path, bytes).then(() => Promise.reject(new Error("EIO")));
    await expect(replacement.commit(meta(99))).rejects.toThrow("EIO");
    here.disk.replaceFile = replaceFile;
    await replacement.abandon();
    await backend.close();
    expect(await withBackendCopy(here.nativeDirectory, async (copy) => copy.checkpointed)).toEqual(meta(99));
  });
});

test("a copy can be read, written and merged while the original keeps every byte and time", async () => {
  const { here, killed, contents } = await original();
  for (const { root, nativeDirectory } of [here, killed]) {
    const before = fingerprint(root);
    await withBackendCopy(nativeDirectory, async (backend) => {
      expect(await scanned(backend)).toEqual(contents.get(9));
      backend.delete("r320");
      await backend.checkpoint(meta(10));
      await backend.defragment();
    });
    expect(fingerprint(root)).toEqual(before);
  }
});
