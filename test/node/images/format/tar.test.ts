import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { layerEntryOf, TarReader } from "../../../../src/node/images/format/index.ts";
import { property } from "../../../kit/property.ts";
import { type Entry, record, tar } from "../tar.ts";

interface ReadEntry {
  readonly path: string;
  readonly link: string;
  text: string;
}
function read(archive: Buffer, chunkBytes = archive.length): readonly ReadEntry[] {
  const reader = new TarReader();
  const entries: ReadEntry[] = [];
  for (let at = 0; at < archive.length; at += chunkBytes) {
    for (const event of reader.push(archive.subarray(at, at + chunkBytes))) {
      if (event.kind === "header") entries.push({ path: event.header.path, link: event.header.link, text: "" });
      const last = entries.at(-1);
      if (event.kind === "data" && last !== undefined) last.text += Buffer.from(event.bytes).toString("utf8");
    }
  }
  reader.finish();
  return entries;
}

describe("tar", () => {
  const name = fc.string({ unit: fc.constantFrom("a", "b", "/", "."), minLength: 1, maxLength: 300 }).map((text) => `x${text}x`);
  const entry = fc.record({ path: name, text: fc.string({ unit: fc.constantFrom("q", "r"), maxLength: 1500 }) });

  property([fc.array(entry, { maxLength: 5 }), fc.integer({ min: 1, max: 2000 })])(
    "what was written is read, however it is cut",
    (list, chunkBytes) => {
      expect(read(tar(list), chunkBytes)).toEqual(list.map((one) => ({ ...one, link: "" })));
    },
  );

  property([fc.uint8Array({ maxLength: 3000 })])("other bytes are refused or read, and nothing else happens", (bytes) => {
    try {
      read(Buffer.from(bytes));
    } catch (error) {
      expect(error).toHaveProperty("name", "ImageFormatError");
    }
  });

  test("a flipped bit in a header is noticed, and so is an early end", () => {
    const archive = tar([{ path: "a", text: "text" }]);
    const damaged = Buffer.from(archive);
    damaged[0] = 0x62;
    expect(() => read(damaged)).toThrow("invalid checksum");
    expect(() => read(archive.subarray(0, 514))).toThrow("ends in the middle");
  });

  test("as in Go, an archive may end anywhere in the padding after its last file, but not in data or a header", () => {
    const archive = tar([{ path: "a", text: "text" }, { path: "b" }]);
    for (const length of [516, 517, 1023, 1024]) expect(read(archive.subarray(0, length))).toEqual([{ path: "a", link: "", text: "text" }]);
    for (const length of [512, 515, 1025]) expect(() => read(archive.subarray(0, length))).toThrow("ends in the middle");
  });

  /** An archive of one file, whose header has other bytes at some offsets. */
  function patched(path: string, changes: Readonly<Record<number, string>>, Bytes: typeof Uint8Array | typeof Int8Array = Uint8Array) {
    const archive = tar([{ path }]);
    for (const [offset, text] of Object.entries({ ...changes, 148: " ".repeat(8) })) archive.write(text, Number(offset));
    const sum = [...Bytes.from(archive.subarray(0, 512))].reduce((a, b) => a + b);
    archive.write(`${sum.toString(8).padStart(6, "0")}\0`, 148);
    return archive;
  }
  const pax = (key: string, value: string): Entry => ({ path: "pax", type: "x", text: record(key, value) });
  test.each([
    ["a checksum of signed bytes", patched("é", {}, Int8Array), "é"],
    ["a prefix in a GNU header", patched("a", { 257: "ustar  \0", 345: "usr/lib" }), "usr/lib/a"],
    ["times in a GNU header", patched("a", { 257: "ustar  \0", 345: "14524770400\x0014524770400\0" }), "a"],
    ["two extended headers", tar([pax("path", "first"), pax("uid", "1"), { path: "own" }]), "own"],
    ["a long name before an extended header", tar([{ path: "l", type: "L", text: "long" }, pax("path", "pax"), { path: "own" }]), "long"],
  ])("%s: the path is the one that Go reads", (_, archive, path) => {
    expect(read(archive).map((one) => one.path)).toEqual([path]);
  });

  test("GNU's long names and links", () => {
    const long = "n".repeat(200);
    const archive = tar([
      { path: "././@LongLink", type: "L", text: `${long}\0` },
      { path: "././@LongLink", type: "K", text: `${long}k\0` },
      { path: "short", type: "2", link: "short" },
    ]);
    expect(read(archive)).toEqual([{ path: long, link: `${long}k`, text: "" }]);
  });
});

describe("entries of layers", () => {
  const entryOf = (entry: Entry): unknown => {
    const [event] = new TarReader().push(tar([entry]));
    if (event?.kind !== "header") throw new Error("no header");
    const { kind, ...rest } = layerEntryOf(event.header);
    return "path" in rest ? [kind, rest.path.join("/")] : [kind];
  };
  test.each([
    ["./usr//bin/./env", ["make", "usr/bin/env"]],
    ["/etc/passwd", ["make", "etc/passwd"]],
    ["etc/.wh.passwd", ["remove", "etc/passwd"]],
    ["etc/.wh..wh..opq", ["empty", "etc"]],
    [".wh..wh.plnk", ["skip"]],
  ])("%s", (path, expected) => {
    expect(entryOf({ path })).toEqual(expected);
  });
  test.each(["../x", "a/../../x", "a/..", "etc/.wh...", "etc/.wh..", ".wh."])("%s is refused", (path) => {
    expect(() => entryOf({ path })).toThrow("layer: ");
  });
});
