import { execFileSync } from "node:child_process";
import { existsSync, lstatSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, readlinkSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { nameText } from "../../../src/node/images/format/index.ts";
import { ImageStore } from "../../../src/node/images/index.ts";
import { missingProgram, missingRoot } from "../../kit/missing.ts";
import { lacks } from "../../kit/needs.ts";
import { mountSmallDisk, type SmallDisk } from "../../kit/small-disk.ts";
import { makeImage, ociArchive } from "./image.ts";
import type { Entry } from "./tar.ts";

/** Owners of files need root. */

describe.skipIf(lacks(missingRoot()))("layers become directories", () => {
  /** In memory: a hundred thousand files take a real disk several times as long. */
  let disk: SmallDisk | undefined;
  beforeAll(() => {
    disk = mountSmallDisk(4096);
  });
  afterAll(() => disk?.remove());
  let base: string;
  let store: ImageStore;
  beforeEach(async () => {
    base = mkdtempSync(join(disk?.directory ?? tmpdir(), "trimast-images-"));
    // What hostile archives would reach if a path left the layer's root.
    mkdirSync(join(base, "outside"));
    writeFileSync(join(base, "outside/secret"), "secret");
    store = await ImageStore.open(join(base, "store"));
  });
  afterEach(async () => {
    await store.unmountRoot(join(base, "container"));
    expect(readdirSync(join(base, "outside"))).toEqual(["secret"]);
    expect(readFileSync(join(base, "outside/secret"), "utf8")).toBe("secret");
    // With the disk all of it goes at once.
    if (disk === undefined) rmSync(base, { recursive: true });
  });

  async function unpack(...layers: readonly (readonly Entry[])[]): Promise<string> {
    const file = join(base, "image.tar");
    writeFileSync(file, ociArchive(makeImage({ layers }), "example.com/test:1"));
    const [image] = await store.importFile(file);
    return store.mountRoot(image?.layers ?? [], join(base, "container"));
  }
  const tree = (root: string): string[] => readdirSync(root, { recursive: true, encoding: "utf8" }).sort();

  test("owners, modes, times and links are those of the archive", async () => {
    const root = await unpack([
      { path: "bin/", type: "5", mode: 0o755 },
      { path: "bin/su", text: "program", mode: 0o4755, uid: 5, gid: 6 },
      { path: "bin/same", type: "1", link: "bin/su" },
      { path: "bin/sh", type: "2", link: "/bin/su", uid: 7 },
      { path: "null", type: "3", device: [1, 3], mode: 0o666 },
    ]);
    const file = lstatSync(join(root, "bin/su"));
    expect([file.mode & 0o7777, file.uid, file.gid, file.mtimeMs, file.nlink]).toEqual([0o4755, 5, 6, 1_700_000_000_000, 2]);
    expect(readlinkSync(join(root, "bin/sh"))).toBe("/bin/su");
    expect(lstatSync(join(root, "bin/sh")).uid).toBe(7);
    expect([lstatSync(join(root, "null")).isCharacterDevice(), lstatSync(join(root, "null")).rdev]).toEqual([true, 0x103]);
  });

  test("names are bytes: two that are no UTF-8 stay two files, and each can be replaced or removed", async () => {
    // As on a machine that writes French in ISO 8859-1.
    const latin1 = (text: string): string => nameText(Buffer.from(text, "latin1"));
    const long = "d".repeat(120);
    const root = await unpack(
      [
        { path: latin1("caf\xe9/"), type: "5", mode: 0o755 },
        { path: latin1("caf\xe9/\xe0"), text: "grave" },
        { path: latin1("caf\xe9/\xe1"), text: "acute" },
        { path: latin1("caf\xe9/\xe2"), text: "gone" },
        { path: latin1(`${long}\xe9`), text: "long", attributes: { "trusted.a": Buffer.from("1") } },
        { path: "same", type: "1", link: latin1("caf\xe9/\xe1") },
        { path: "link", type: "2", link: latin1("caf\xe9") },
        { path: "café 💀", text: "utf8" },
      ],
      [{ path: latin1("caf\xe9/.wh.\xe2") }, { path: latin1("link/\xe0"), text: "new" }],
    );
    const names = (path: string): readonly string[] =>
      readdirSync(Buffer.from(path, "latin1"), "buffer")
        .map((name) => name.toString("latin1"))
        .sort();
    expect(names(root)).toEqual([Buffer.from("café 💀").toString("latin1"), "caf\xe9", `${long}\xe9`, "link", "same"]);
    expect(names(`${root}/caf\xe9`)).toEqual(["\xe0", "\xe1"]);
    const read = (path: string): string => readFileSync(Buffer.from(`${root}/${path}`, "latin1"), "utf8");
    expect([read("caf\xe9/\xe0"), read("link/\xe1"), read("same"), read(`${long}\xe9`)]).toEqual(["new", "acute", "acute", "long"]);
  });

  test.skipIf(lacks(missingProgram("python3")))(
    "files keep their capabilities and other attributes, also under a new owner, and an overlay's own stay out",
    async () => {
      // May bind ports below 1024. Source: linux/capability.h, version 2.
      const capability = Buffer.from("0100000200040000000000000000000000000000", "hex");
      const attributes = { "security.capability": capability, "trusted.overlay.opaque": Buffer.from("y") };
      const root = await unpack([
        { path: "server", text: "program", mode: 0o755, uid: 5, attributes },
        { path: "link", type: "2", link: "server", attributes: { "trusted.a": Buffer.from("of the link\n 1") } },
        { path: "plain", text: "program" },
      ]);
      const script =
        "import os,sys\nfor p in sys.argv[1:]:\n for n in sorted(os.listxattr(p,follow_symlinks=False)): print(os.path.basename(p),n,os.getxattr(p,n,follow_symlinks=False).hex())";
      const listed = execFileSync("python3", ["-c", script, ...["server", "link", "plain"].map((name) => join(root, name))], {
        encoding: "utf8",
      });
      expect(listed.trim().split("\n")).toEqual([
        `server security.capability ${capability.toString("hex")}`,
        `link trusted.a ${Buffer.from("of the link\n 1").toString("hex")}`,
      ]);
    },
  );

  test("a layer of 100,000 files", async () => {
    const files = Array.from({ length: 100_000 }, (_, i) => ({ path: `${i % 100}/${i}`, text: "" }));
    const root = await unpack(files);
    expect(readdirSync(join(root, "99"))).toHaveLength(1_000);
  });

  test("a layer removes, empties and replaces what is below it, but nothing of its own", async () => {
    const root = await unpack(
      ["a/old", "a/kept", "b/old", "b/sub/old", "c", "d/file"].map((path) => ({ path, text: "1" })),
      [
        { path: "a/.wh.old" },
        { path: "b/new", text: "2" },
        { path: "b/.wh..wh..opq" },
        { path: "b/sub/new", text: "2" },
        { path: "c", type: "5", mode: 0o755 },
        { path: "c/inside", text: "2" },
        { path: "d", type: "2", link: "a/kept" },
        { path: "hard", type: "1", link: "a/kept" },
      ],
    );
    expect(tree(root)).toEqual(["a", "a/kept", "b", "b/new", "b/sub", "b/sub/new", "c", "c/inside", "d", "hard"]);
    expect(readlinkSync(join(root, "d"))).toBe("a/kept");
  });

  test("links in paths lead where a process in the container would get", async () => {
    const root = await unpack(
      [
        { path: "usr/lib/", type: "5", mode: 0o755 },
        { path: "lib", type: "2", link: "/usr/lib" },
        { path: "up", type: "2", link: "../../../../outside" },
      ],
      [{ path: "lib/x.so", text: "x" }, { path: "up/secret", text: "overwritten" }, { path: "up/.wh.gone" }],
    );
    expect(existsSync(join(root, "usr/lib/x.so"))).toBe(true);
    expect(readFileSync(join(root, "outside/secret"), "utf8")).toBe("overwritten");
  });

  test.each<[string, readonly Entry[], string]>([
    ["a path with ..", [{ path: "../outside/secret", text: "x" }], "leaves the root"],
    ["a hard link out", [{ path: "x", type: "1", link: "../outside/secret" }], "leaves the root"],
    ["a removal of ..", [{ path: "a/.wh..." }], "without a name"],
    ["links in a circle", [{ path: "a", type: "2", link: "b" }, { path: "b", type: "2", link: "a" }, { path: "a/x" }], "too many links"],
    [
      "a hard link to a directory",
      [
        { path: "d/", type: "5" },
        { path: "x", type: "1", link: "d" },
      ],
      "which is no file",
    ],
    ["a file as directory", [{ path: "f" }, { path: "f/x" }], "below a file"],
    ["a file in place of the root", [{ path: "./", type: "2", link: "/" }], "its root"],
  ])("%s is refused, and nothing remains", async (_, layer, message) => {
    await expect(unpack(layer)).rejects.toThrow(message);
    expect(readdirSync(join(base, "store/layers"))).toEqual(["empty"]);
    expect(store.list()).toEqual([]);
  });

  test("hard links and files behind a link that leads out stay inside", async () => {
    const root = await unpack([
      { path: "link", type: "2", link: "/../outside" },
      { path: "outside/secret", text: "inner" },
      { path: "hard", type: "1", link: "link/secret" },
      // Replaces the link, and does not write through it.
      { path: "link", text: "file" },
    ]);
    expect([readFileSync(join(root, "hard"), "utf8"), readFileSync(join(root, "link"), "utf8")]).toEqual(["inner", "file"]);
  });

  test("an image that would fill the disk is refused, however small it came, and nothing remains", async () => {
    // Room for the image as it came, and not for what it holds.
    const small = mountSmallDisk(1024 + 32);
    try {
      const image = makeImage({ layers: [[{ path: "zeros", text: Buffer.alloc(48 * 1024 ** 2) }]] });
      const directory = join(small?.directory ?? "", "store");
      const tight = await ImageStore.open(directory);
      await expect(tight.import(Readable.from([ociArchive(image, "bomb:1")]))).rejects.toThrow("no space left");
      expect(readdirSync(join(directory, "blobs/sha256"))).toEqual([]);
      expect(readdirSync(join(directory, "layers"))).toEqual(["empty"]);
    } finally {
      small?.remove();
    }
  });

  test("a layer that is not what the configuration says is refused", async () => {
    const file = join(base, "image.tar");
    const image = makeImage({ layers: [[{ path: "a" }]], diffIds: [`sha256:${"0".repeat(64)}`] });
    writeFileSync(file, ociArchive(image, "example.com/test:1"));
    await expect(store.importFile(file)).rejects.toThrow("uncompressed digest");
  });
});
