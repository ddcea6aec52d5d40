import { execFileSync } from "node:child_process";
import {
  closeSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  type Stats,
  writeSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { gzipSync } from "node:zlib";
import { afterAll, beforeEach, describe, expect, test } from "vitest";
import { applyLayer } from "../../../src/node/images/apply-layer.ts";
import { uncompressed } from "../../../src/node/images/uncompressed.ts";
import { missingRoot } from "../../kit/missing.ts";
import { lacks } from "../../kit/needs.ts";
import { type Entry, record, tar } from "./tar.ts";

// What becomes of each kind of entry, and of each attribute, that the OCI image specification names in layer.md, and that tar programs write.

const work = mkdtempSync(join(tmpdir(), "trimast-entries-"));
afterAll(() => rmSync(work, { recursive: true }));
let root: string;
let count = 0;
beforeEach(() => {
  root = join(work, `${++count}`);
  mkdirSync(root, { mode: 0o755 });
});
const apply = (archive: Buffer) => applyLayer(root, uncompressed(Readable.from([archive])), "all");

const KINDS: readonly (readonly [string, (stats: Stats) => boolean])[] = [
  ["file", (s) => s.isFile()],
  ["directory", (s) => s.isDirectory()],
  ["link", (s) => s.isSymbolicLink()],
  ["characters", (s) => s.isCharacterDevice()],
  ["blocks", (s) => s.isBlockDevice()],
  ["fifo", (s) => s.isFIFO()],
];
/** "path kind mode owner:group more", where more is the text of a file, the target of a link, or a device's number. */
function lineOf(path: string): string {
  const full = join(root, path);
  const stats = lstatSync(full);
  const kind = KINDS.find(([, is]) => is(stats))?.[0];
  const more =
    kind === "file" ? readFileSync(full, "utf8") : kind === "link" ? readlinkSync(full) : stats.rdev === 0 ? "" : `${stats.rdev}`;
  return `${path || "."} ${kind} ${(stats.mode & 0o7777).toString(8)} ${stats.uid}:${stats.gid} ${more}`.trimEnd();
}
const tree = (): readonly string[] => readdirSync(root, { recursive: true, encoding: "utf8" }).sort().map(lineOf);

const long = "n".repeat(150);
const rows: readonly (readonly [name: string, entries: readonly Entry[], seen: readonly string[]])[] = [
  ["a regular file", [{ path: "a", text: "x" }], ["a file 644 0:0 x"]],
  ["a file as the oldest archives mark it", [{ path: "a", type: "\0", text: "x" }], ["a file 644 0:0 x"]],
  ["a contiguous file", [{ path: "a", type: "7", text: "x" }], ["a file 644 0:0 x"]],
  ["a directory", [{ path: "a/", type: "5", mode: 0o1777 }], ["a directory 1777 0:0"]],
  ["directories that have no entry", [{ path: "a/b" }], ["a directory 755 0:0", "a/b file 644 0:0"]],
  ["a symbolic link", [{ path: "a", type: "2", link: "/b", uid: 5 }], ["a link 777 5:0 /b"]],
  [
    "a hard link",
    [
      { path: "a", text: "x", mode: 0o600 },
      { path: "b", type: "1", link: "a" },
    ],
    ["a file 600 0:0 x", "b file 600 0:0 x"],
  ],
  ["a character device", [{ path: "a", type: "3", device: [1, 3], mode: 0o666 }], ["a characters 666 0:0 259"]],
  ["a block device", [{ path: "a", type: "4", device: [7, 0], mode: 0o660, gid: 6 }], ["a blocks 660 0:6 1792"]],
  ["a FIFO", [{ path: "a", type: "6", mode: 0o622 }], ["a fifo 622 0:0"]],
  ["set-user-id and set-group-id with another owner", [{ path: "a", mode: 0o6755, uid: 5, gid: 6 }], ["a file 6755 5:6"]],
  ["a longer name and target in an extended header", [{ path: long, type: "2", link: long }], [`${long} link 777 0:0 ${long}`]],
  ["GNU's longer name", [{ path: "@", type: "L", text: `${long}\0` }, { path: "cut" }], [`${long} file 644 0:0`]],
  ["owners beyond the header's digits", [{ path: "a", records: { uid: "3000000000", gid: "7" } }], ["a file 644 3000000000:7"]],
  ["names of owners, which count for nothing", [{ path: "a", records: { uname: "web", gname: "web" } }], ["a file 644 0:0"]],
  ["an empty record, which changes nothing", [{ path: "a", records: { path: "", linkpath: "" } }], ["a file 644 0:0"]],
  [
    "records for the whole archive, which count for nothing",
    [{ path: "g", type: "g", text: record("path", "b") }, { path: "a" }],
    ["a file 644 0:0"],
  ],
  ["attributes of Windows, which count for nothing", [{ path: "a", records: { "MSWINDOWS.fileattr": "32" } }], ["a file 644 0:0"]],
  ["a removal of what is not there", [{ path: ".wh.a" }], []],
  ["a removal in the same layer, which concerns lower ones", [{ path: "a" }, { path: ".wh.a" }], ["a file 644 0:0"]],
  [
    "an emptied directory, wherever its mark stands",
    [{ path: "a/b" }, { path: "a/.wh..wh..opq" }],
    ["a directory 755 0:0", "a/b file 644 0:0"],
  ],
];
const refusals: readonly (readonly [name: string, entry: Entry, why: string])[] = [
  ["a sparse file of GNU's own format", { path: "a", type: "S" }, 'entries of type "S" are not supported'],
  ["a volume's label", { path: "a", type: "V" }, 'entries of type "V" are not supported'],
  ["a part of a file", { path: "a", type: "M" }, 'entries of type "M" are not supported'],
  ["a removal without a name", { path: "a/.wh." }, "a removal without a name"],
];

describe.skipIf(lacks(missingRoot()))("a layer with", () => {
  test.each(rows)("%s", async (_, entries, seen) => {
    await apply(tar(entries));
    expect(tree()).toEqual(seen);
  });
  test.each(refusals)("%s is refused", async (_, entry, why) => {
    await expect(apply(tar([entry]))).rejects.toThrow(why);
  });

  test("its own root directory leaves the container's open to all users", async () => {
    await apply(tar([{ path: "./", type: "5", mode: 0o700, uid: 5 }, { path: "./a" }]));
    expect(lineOf("")).toBe(". directory 755 0:0");
  });

  test("times, also with parts of a second, which directories keep when files follow", async () => {
    const records = { mtime: "1234567890.5" };
    await apply(
      tar([
        { path: "d/", type: "5", records },
        { path: "d/a", records },
        { path: "d/link", type: "2", link: "a" },
      ]),
    );
    expect(["d", "d/a", "d/link"].map((path) => lstatSync(join(root, path)).mtimeMs)).toEqual([
      1_234_567_890_500, 1_234_567_890_500, 1.7e12,
    ]);
  });

  test.each(["0.0", "0.1", "1.0"])(
    "a file with holes, as tar(1) writes it in version %s, which takes no more room than before",
    async (version) => {
      const [folder, sizeBytes] = [join(work, `sparse-${version}`), 30 * 1024 ** 2];
      mkdirSync(folder);
      const file = openSync(join(folder, "a"), "w");
      for (const [text, at] of [
        ["first", 1_000_000],
        ["second", 20_000_000],
        ["!", sizeBytes - 1],
      ] as const)
        writeSync(file, text, at);
      closeSync(file);
      const options = ["--sparse", "--format=pax", `--sparse-version=${version}`];
      const archive = execFileSync("tar", ["-C", folder, ...options, "-c", "a"], { maxBuffer: 2 ** 24 });
      await apply(gzipSync(archive));
      expect(lstatSync(join(root, "a")).size).toBe(sizeBytes);
      expect(lstatSync(join(root, "a")).blocks).toBeLessThan(1_000);
      execFileSync("cmp", [join(folder, "a"), join(root, "a")]);
    },
  );
  test.each([
    ["overlaps itself", "0,2,1,2"],
    ["is larger than it says", "0,20"],
    ["lacks data", "0,1,5,5"],
    ["is no list", "0,x"],
  ])("a file with holes that %s is refused", async (_, map) => {
    const records = { "GNU.sparse.map": map, "GNU.sparse.size": "10" };
    await expect(apply(tar([{ path: "a", text: "x", records }]))).rejects.toThrow("invalid map of a sparse file");
  });
});
