import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as fc from "fast-check";
import { describe, expect, onTestFinished, test } from "vitest";
import { fnv1a, type Meta, metaPage, PAGE_BYTES, readMeta } from "../../../src/store/bbolt/format.ts";
import {
  DatabaseDamaged,
  DatabaseReader,
  DatabaseWriter,
  fileBytes,
  type Layout,
  looksLikeDatabase,
} from "../../../src/store/bbolt/index.ts";
import { missingProgram } from "../../kit/missing.ts";
import { needing } from "../../kit/needs.ts";

type Content = Readonly<Record<string, readonly (readonly [key: Buffer, value: Buffer])[]>>;

function pass(content: Content, layout?: Layout): { readonly layout: Layout; readonly bytes: Buffer } {
  const writer = new DatabaseWriter(layout);
  const pages: Uint8Array[] = [];
  for (const [name, pairs] of Object.entries(content)) {
    writer.beginBucket(name);
    for (const [key, value] of pairs) {
      writer.put(key, value);
      pages.push(...writer.take());
    }
  }
  const end = writer.finish();
  pages.push(...writer.take());
  return { layout: end, bytes: Buffer.concat(pages) };
}
const write = (content: Content): Buffer => pass(content, pass(content).layout).bytes;
const open = (file: Buffer): DatabaseReader => new DatabaseReader({ read: (at, length) => file.subarray(at, at + length) });
function readAll(file: Buffer): Content {
  const reader = open(file);
  return Object.fromEntries(reader.bucketNames().map((name) => [name, [...reader.pairs(name)]]));
}

/** Comparing values byte by byte is the test runner's slowest way. */
const digest = (content: Content): string => {
  const hash = createHash("sha256");
  for (const [name, pairs] of Object.entries(content).sort(([a], [b]) => (a < b ? -1 : 1))) {
    hash.update(`${name} ${pairs.length} `);
    for (const [key, value] of pairs) hash.update(`${key.length} ${value.length} `).update(key).update(value);
  }
  return hash.digest("hex");
};

const numbered = (count: number, valueBytes: number): Content[string] =>
  Array.from({ length: count }, (_, i) => [Buffer.from(String(i).padStart(8, "0")), Buffer.alloc(valueBytes, i)]);

/** Keys of any length up to several pages, so that branches overflow too. */
const pairs = fc
  .uniqueArray(fc.tuple(fc.uint8Array({ minLength: 1, maxLength: 40 }), fc.nat(3), fc.nat(12_000)), {
    selector: ([key]) => Buffer.from(key).toString("latin1"),
    maxLength: 100,
  })
  .map((rows) =>
    rows
      .map(([key, repeat, size]) => [Buffer.concat([key, Buffer.alloc(repeat === 3 ? 3_000 : 0)]), Buffer.alloc(size, key)] as const)
      .sort(([a], [b]) => Buffer.compare(a, b)),
  );
const contents = fc.dictionary(fc.stringMatching(/^[a-z]{1,12}$/), pairs, { maxKeys: 6, noNullPrototype: true });

describe("database of bbolt's", () => {
  test("random buckets are read back as they were written", async () => {
    await fc.assert(
      fc.property(contents, (content) => {
        const file = write(content);
        expect(file.length).toBe(fileBytes(pass(content).layout));
        expect(digest(readAll(file))).toBe(digest(content));
      }),
      { numRuns: 60 },
    );
  });

  test("the first pages are those that bbolt writes", () => {
    const file = write({ b: [[Buffer.from("k"), Buffer.from("v")]] });
    // Page 1 is a meta page: magic, version, page size, root page 4, freelist 2, 5 pages, transaction 1.
    expect(file.subarray(PAGE_BYTES, PAGE_BYTES + 72).toString("hex")).toBe(
      ["0100000000000000", "0400", "0000", "00000000"].join("") +
        ["edda0ced", "02000000", "00100000", "00000000", "0400000000000000", "0000000000000000"].join("") +
        ["0200000000000000", "0500000000000000", "0100000000000000"].join(""),
    );
    // Page 3, the bucket's leaf: one element, 16 bytes before its key.
    expect(file.subarray(PAGE_BYTES * 3, PAGE_BYTES * 3 + 34).toString("hex")).toBe(
      ["0300000000000000", "0200", "0100", "00000000", "00000000", "10000000", "01000000", "01000000", "6b76"].join(""),
    );
    // The published test vector of FNV-1a.
    expect(fnv1a(Buffer.from("foobar")).toString(16)).toBe("85944171f73967e8");
    expect(looksLikeDatabase(file)).toBe(true);
    expect(looksLikeDatabase(Buffer.alloc(PAGE_BYTES))).toBe(false);
  });

  test("an inline bucket is read from its value", () => {
    const file = write({ small: [[Buffer.from("k"), Buffer.from("v")]] });
    const inline = Buffer.alloc(16 + 34);
    file.copy(inline, 16, PAGE_BYTES * 3, PAGE_BYTES * 3 + 34);
    inline.writeBigUInt64LE(0n, 16);
    const root = PAGE_BYTES * 4;
    file.writeUInt32LE(inline.length, root + 16 + 12);
    inline.copy(file, root + 32 + "small".length);
    expect(readAll(file)).toEqual({ small: [[Buffer.from("k"), Buffer.from("v")]] });
  });

  test("one torn meta page is not missed, two are", () => {
    const content = { b: numbered(3, 5) };
    const file = write(content);
    for (const page of [0, 1]) {
      const torn = Buffer.from(file).fill(0xff, PAGE_BYTES * page + 30, PAGE_BYTES * page + 50);
      expect(readAll(torn)).toEqual(content);
    }
    file.fill(0, 0, PAGE_BYTES * 2);
    expect(() => open(file)).toThrow(DatabaseDamaged);
  });

  test("what is cut or changed gives other pairs or an error of its own, never a crash or an endless walk", async () => {
    const file = write({ a: numbered(400, 40), b: numbered(5, 5_000) });
    const attempt = (bytes: Buffer): void => {
      try {
        readAll(bytes);
      } catch (error) {
        expect(error).toBeInstanceOf(DatabaseDamaged);
      }
    };
    for (let length = 0; length < file.length; length += 1_111) attempt(file.subarray(0, length));
    await fc.assert(
      fc.property(fc.nat(file.length - 1), fc.integer({ min: 1, max: 255 }), (at, change) => {
        const bad = Buffer.from(file);
        bad[at] = (bad[at] as number) ^ change;
        attempt(bad);
      }),
      { numRuns: 500 },
    );
    // Heads of pages, where the numbers are that are followed.
    for (let page = 2; page < file.length / PAGE_BYTES; page++)
      for (let at = 0; at < 48; at++) attempt(Buffer.from(file).fill(0xff, page * PAGE_BYTES + at, page * PAGE_BYTES + at + 2));
  });
});

function withUnreachablePage(file: Buffer): Buffer {
  const meta = readMeta(file) as Meta;
  const metas = ([0, 1] as const).map((id) => metaPage(id, { ...meta, pages: meta.pages + 1 }));
  return Buffer.concat([...metas, file.subarray(2 * PAGE_BYTES), Buffer.alloc(PAGE_BYTES)]);
}

// `snapshot status` runs bbolt's own check of the whole file, as `bbolt check` does.
needing(missingProgram("etcdctl")).describe("bbolt itself", () => {
  test("finds nothing wrong with a tree of three levels, large keys and empty buckets", () => {
    const large = numbered(40, 9_000).map(([key, value]) => [Buffer.concat([key, Buffer.alloc(3_000)]), value] as const);
    const directory = mkdtempSync(join(tmpdir(), "trimast-test-"));
    onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
    const file = join(directory, "db");
    writeFileSync(file, write({ empty: [], many: numbered(60_000, 50), large }));
    const status = () => spawnSync("etcdctl", ["snapshot", "status", "--write-out=json", file], { encoding: "utf8" });
    expect(JSON.parse(status().stdout)).toMatchObject({ totalKey: 60_040 });
    // The check is live: it notices a page that no bucket reaches.
    writeFileSync(file, withUnreachablePage(readFileSync(file)));
    expect(status().stderr).toContain("unreachable unfreed");
  });
});
